-- What outlets have told Home Assistant, so that the next leader goes on with it.

CREATE TABLE IF NOT EXISTS home_assistant_total (
  meter_id BIGINT UNSIGNED NOT NULL,
  totals TEXT NOT NULL COMMENT 'JSON: how far the readings are counted, and what each register carries from earlier devices',
  PRIMARY KEY (meter_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS home_assistant_device (
  outlet VARCHAR(64) NOT NULL,
  meter_id BIGINT UNSIGNED NOT NULL COMMENT 'the broker may retain its configuration and state',
  PRIMARY KEY (outlet, meter_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
