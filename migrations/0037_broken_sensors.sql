-- With the flag broken-sensor.
CREATE OR REPLACE VIEW reading_flagged AS
SELECT
  m.name AS meter,
  l.name AS line,
  r.meter_id,
  r.slot,
  r.kind,
  r.read_at,
  MAKE_SET(r.quality, 'rounded', 'invalid-value', 'meter-error', 'low-battery', 'out-of-range', 'clock-off',
    'incomplete', 'implausible', 'index-back', 'jump', 'unit-changed', 'meter-changed', 'backfilled', 'unread-register',
    'ambiguous-energy', 'ambiguous-volume', 'ambiguous-value', 'broken-sensor') AS doubts,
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
