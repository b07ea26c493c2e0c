-- Billing. A period is from midnight of from_day to midnight of to_day, in the plant's zone. Values are joules or millilitres.
-- A column `message` holds a message of billing.proto; the other columns of such a row are copied from it, for queries.

-- The labels that a meter had before they were changed in the registry. The table meter has those since the last change.
CREATE TABLE IF NOT EXISTS meter_history (
  meter_id BIGINT UNSIGNED NOT NULL,
  to_day DATE NOT NULL COMMENT 'the day of the change',
  labels JSON NOT NULL COMMENT 'all of them, with those of its place',
  PRIMARY KEY (meter_id, to_day),
  KEY by_day (to_day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- What people have said about meters. A row is never deleted, and changes only when it is withdrawn.
CREATE TABLE IF NOT EXISTS billing_edit (
  edit_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  kind VARCHAR(16) NOT NULL COMMENT 'reading, correction, void, exchange, import, assignment, settlement',
  meter_id BIGINT UNSIGNED NOT NULL COMMENT '0 for an import',
  counter VARCHAR(16) NOT NULL,
  from_at DATETIME(3) NULL,
  to_at DATETIME(3) NULL COMMENT 'of a void: its last moment',
  from_day DATE NULL,
  to_day DATE NULL,
  device INT UNSIGNED NULL COMMENT 'of a settlement: 0 is the first device of its days',
  value BIGINT NULL COMMENT 'the reading, the last value of the old device, or the settled amount',
  other_value BIGINT NULL COMMENT 'the first value of the new device, or the amount that was calculated',
  labels JSON NULL COMMENT 'of an assignment',
  what TEXT NOT NULL,
  what_code VARCHAR(64) NOT NULL,
  what_parameters JSON NOT NULL,
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  withdrawn_at DATETIME(3) NULL,
  withdrawn_by VARCHAR(128) NULL,
  withdrawn_reason TEXT NULL,
  PRIMARY KEY (edit_id),
  KEY by_meter (meter_id),
  KEY by_kind (kind)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Readings of another system.
CREATE TABLE IF NOT EXISTS imported_reading (
  meter_id BIGINT UNSIGNED NOT NULL,
  counter VARCHAR(16) NOT NULL,
  at DATETIME(3) NOT NULL,
  edit_id BIGINT UNSIGNED NOT NULL,
  value BIGINT NOT NULL,
  identity VARCHAR(128) NOT NULL,
  PRIMARY KEY (meter_id, counter, at, edit_id),
  KEY by_edit (edit_id, meter_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS outdoor_day (
  day DATE NOT NULL,
  mean_milli_celsius INT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Rows are only added. Each changes what it names from its day on.
CREATE TABLE IF NOT EXISTS household_entry (
  entry_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  place_key BINARY(16) NOT NULL,
  building_key BINARY(16) NOT NULL,
  sort_key VARBINARY(255) NOT NULL,
  region VARCHAR(128) NOT NULL,
  station VARCHAR(128) NOT NULL,
  community VARCHAR(128) NOT NULL,
  building VARCHAR(128) NOT NULL,
  unit VARCHAR(128) NOT NULL,
  household VARCHAR(128) NOT NULL,
  from_day DATE NULL COMMENT 'NULL: from the beginning',
  account VARCHAR(128) NULL COMMENT 'NULL: as before; empty: vacant',
  name VARCHAR(128) NULL,
  area_m2 DECIMAL(12, 2) NULL,
  cancels BOOLEAN NOT NULL COMMENT 'it takes back the earlier entries for its day',
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (entry_id),
  KEY by_place (place_key),
  KEY by_building (building_key),
  KEY by_time (entered_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Rows are only added. The last one for a name and a first day counts.
CREATE TABLE IF NOT EXISTS tariff_entry (
  entry_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  name VARCHAR(128) NOT NULL,
  from_day DATE NOT NULL,
  removes BOOLEAN NOT NULL,
  message BLOB NOT NULL COMMENT 'Tariff',
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (entry_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Once a run is issued, neither it nor its rows and statements change.
CREATE TABLE IF NOT EXISTS billing_run (
  run_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  from_day DATE NOT NULL,
  to_day DATE NOT NULL,
  selector TEXT NOT NULL,
  state VARCHAR(16) NOT NULL COMMENT 'drafting, draft, issued, discarded',
  version BIGINT UNSIGNED NOT NULL COMMENT 'a calculation of an earlier one writes nothing more',
  corrects BIGINT UNSIGNED NOT NULL COMMENT '0: none',
  drafted_by VARCHAR(128) NOT NULL,
  drafted_at DATETIME(3) NOT NULL,
  issued_by VARCHAR(128) NOT NULL DEFAULT '',
  issued_at DATETIME(3) NULL,
  totals BLOB NOT NULL COMMENT 'RunTotals',
  PRIMARY KEY (run_id),
  KEY by_corrected (corrects)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS billing_row (
  run_id BIGINT UNSIGNED NOT NULL,
  meter_id BIGINT UNSIGNED NOT NULL,
  counter VARCHAR(16) NOT NULL,
  part INT UNSIGNED NOT NULL,
  building_key BINARY(16) NOT NULL,
  sort_key VARBINARY(255) NOT NULL,
  place VARCHAR(800) NOT NULL,
  meter VARCHAR(128) NOT NULL,
  account VARCHAR(128) NOT NULL,
  from_day DATE NOT NULL,
  to_day DATE NOT NULL,
  end_value BIGINT NULL,
  used BIGINT NULL,
  status VARCHAR(16) NOT NULL,
  changed BOOLEAN NOT NULL COMMENT 'against the corrected run',
  calculated_at DATETIME(3) NOT NULL,
  message MEDIUMBLOB NOT NULL COMMENT 'RunRow',
  PRIMARY KEY (run_id, meter_id, counter, part),
  KEY by_building (run_id, building_key),
  KEY by_order (run_id, sort_key),
  KEY by_status (run_id, status, changed)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS billing_statement (
  run_id BIGINT UNSIGNED NOT NULL,
  sort_key VARBINARY(255) NOT NULL,
  statement_key CHAR(16) NOT NULL,
  building_key BINARY(16) NOT NULL,
  place VARCHAR(800) NOT NULL,
  is_home BOOLEAN NOT NULL,
  account VARCHAR(128) NOT NULL,
  name VARCHAR(128) NOT NULL,
  from_day DATE NOT NULL,
  to_day DATE NOT NULL,
  days INT UNSIGNED NOT NULL,
  heat_kwh DECIMAL(30, 3) NOT NULL,
  cooling_kwh DECIMAL(30, 3) NOT NULL,
  currency VARCHAR(3) NOT NULL,
  amount DECIMAL(32, 3) NOT NULL,
  heat_difference_kwh DECIMAL(30, 3) NOT NULL COMMENT 'against the corrected run',
  difference DECIMAL(32, 3) NOT NULL,
  changed BOOLEAN NOT NULL,
  has_problem BOOLEAN NOT NULL,
  message MEDIUMBLOB NOT NULL COMMENT 'Statement',
  PRIMARY KEY (run_id, sort_key),
  KEY by_key (run_id, statement_key),
  KEY by_building (run_id, building_key)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- A month with a jump or a change of unit is not ok.
CREATE OR REPLACE VIEW reading_month_kwh AS
SELECT
  m.name AS meter,
  r.meter_id,
  r.month,
  r.days,
  r.readings,
  CAST(CAST(r.energy_before_joule AS DECIMAL(30, 6)) / 3600000 AS DECIMAL(20, 6)) AS energy_before_kwh,
  CAST(CAST(r.energy_last_joule AS DECIMAL(30, 6)) / 3600000 AS DECIMAL(20, 6)) AS energy_last_kwh,
  CAST((CAST(r.energy_last_joule AS DECIMAL(30, 6)) - r.energy_before_joule) / 3600000 AS DECIMAL(20, 6)) AS energy_used_kwh,
  CAST(CAST(r.cooling_energy_before_joule AS DECIMAL(30, 6)) / 3600000 AS DECIMAL(20, 6)) AS cooling_energy_before_kwh,
  CAST(CAST(r.cooling_energy_last_joule AS DECIMAL(30, 6)) / 3600000 AS DECIMAL(20, 6)) AS cooling_energy_last_kwh,
  CAST((CAST(r.cooling_energy_last_joule AS DECIMAL(30, 6)) - r.cooling_energy_before_joule) / 3600000 AS DECIMAL(20, 6)) AS cooling_energy_used_kwh,
  CAST(CAST(r.volume_before_millilitre AS DECIMAL(30, 6)) / 1000000 AS DECIMAL(20, 6)) AS volume_before_m3,
  CAST(CAST(r.volume_last_millilitre AS DECIMAL(30, 6)) / 1000000 AS DECIMAL(20, 6)) AS volume_last_m3,
  CAST((CAST(r.volume_last_millilitre AS DECIMAL(30, 6)) - r.volume_before_millilitre) / 1000000 AS DECIMAL(20, 6)) AS volume_used_m3,
  r.energy_before_slot,
  r.energy_last_slot,
  CAST(CAST(r.power_max_milliwatt AS DECIMAL(30, 6)) / 1000000 AS DECIMAL(20, 6)) AS power_max_kw,
  CASE
    WHEN r.identity_before <> '' AND r.identity_last <> '' AND r.identity_before <> r.identity_last THEN 'meter changed'
    WHEN r.steps_back > 0 THEN 'register back'
    WHEN r.doubts & (512 | 1024) <> 0 THEN 'doubtful'
    WHEN r.energy_last_joule IS NULL THEN 'no register'
    WHEN r.energy_before_joule IS NULL THEN 'no register before'
    ELSE 'ok'
  END AS verdict,
  r.doubts
FROM reading_month r
LEFT JOIN meter m ON m.meter_id = r.meter_id;
