-- What became of the heat of each building of a run: metered = billed + losses + vacant + not billed.
CREATE TABLE IF NOT EXISTS billing_balance (
  run_id BIGINT UNSIGNED NOT NULL,
  sort_key VARBINARY(255) NOT NULL,
  building_key BINARY(16) NOT NULL,
  place VARCHAR(800) NOT NULL,
  counter VARCHAR(16) NOT NULL,
  metered_kwh DECIMAL(30, 3) NOT NULL,
  billed_kwh DECIMAL(30, 3) NOT NULL,
  losses_kwh DECIMAL(30, 3) NOT NULL,
  vacant_kwh DECIMAL(30, 3) NOT NULL,
  not_billed_kwh DECIMAL(30, 3) NOT NULL,
  message MEDIUMBLOB NOT NULL COMMENT 'Balance',
  PRIMARY KEY (run_id, sort_key),
  KEY by_building (run_id, building_key)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- With the flag unread-register.
CREATE OR REPLACE VIEW reading_flagged AS
SELECT
  m.name AS meter,
  l.name AS line,
  r.meter_id,
  r.slot,
  r.kind,
  r.read_at,
  MAKE_SET(r.quality, 'rounded', 'invalid-value', 'meter-error', 'low-battery', 'out-of-range', 'clock-off',
    'incomplete', 'implausible', 'index-back', 'jump', 'unit-changed', 'meter-changed', 'backfilled', 'unread-register') AS doubts,
  r.quality,
  r.energy_joule,
  r.cooling_energy_joule,
  r.volume_millilitre,
  r.meter_time,
  r.identity,
  HEX(r.raw) AS raw
FROM reading r
LEFT JOIN meter m ON m.meter_id = r.meter_id
LEFT JOIN line l ON l.line_id = r.line_id
WHERE r.quality & ~4097 <> 0;
