-- The first value of each day of the registers that reading_day has no columns for.
CREATE TABLE IF NOT EXISTS counter_day (
  meter_id BIGINT UNSIGNED NOT NULL,
  counter VARCHAR(16) NOT NULL COMMENT 'allocator_units in thousandths, open_time in seconds',
  day DATE NOT NULL,
  slot DATETIME(3) NOT NULL,
  booked_at DATETIME(3) NOT NULL,
  value BIGINT NOT NULL,
  due_value BIGINT NULL COMMENT 'what an allocator stored at its last due date',
  due_date VARCHAR(10) NOT NULL COMMENT 'as the device sent it: the year may be ****, and the date empty',
  identity VARCHAR(32) NOT NULL,
  doubts INT UNSIGNED NOT NULL COMMENT 'the quality flags of all readings of the day',
  PRIMARY KEY (meter_id, counter, day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Rows are only added. The last one for a building, a name and a first day counts.
CREATE TABLE IF NOT EXISTS cost_entry (
  entry_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  building_key BINARY(16) NOT NULL,
  sort_key VARBINARY(255) NOT NULL,
  region VARCHAR(128) NOT NULL,
  station VARCHAR(128) NOT NULL,
  community VARCHAR(128) NOT NULL,
  building VARCHAR(128) NOT NULL,
  unit VARCHAR(128) NOT NULL COMMENT 'empty',
  household VARCHAR(128) NOT NULL COMMENT 'empty',
  name VARCHAR(128) NOT NULL,
  from_day DATE NOT NULL,
  to_day DATE NOT NULL,
  part VARCHAR(16) NOT NULL COMMENT 'joint, heating, hot-water',
  currency VARCHAR(3) NOT NULL,
  amount DECIMAL(16, 3) NOT NULL,
  removes BOOLEAN NOT NULL,
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (entry_id),
  KEY by_building (building_key, name, from_day),
  KEY by_time (entered_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
