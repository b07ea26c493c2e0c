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
