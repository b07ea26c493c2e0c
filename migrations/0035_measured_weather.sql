-- The weather that one of the plant's own devices has measured.

CREATE TABLE IF NOT EXISTS outdoor_measured_day (
  day DATE NOT NULL,
  mean_milli_celsius INT NOT NULL,
  meter_id BIGINT UNSIGNED NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
