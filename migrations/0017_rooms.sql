-- A room sensor has days like a meter, with the room's columns alone.
ALTER TABLE heat_meter_day
  ADD COLUMN still_supply_milli_celsius INT NULL COMMENT 'of the warmest reading, if none is of flowing water',
  ADD COLUMN still_return_milli_celsius INT NULL,
  ADD COLUMN room_milli_celsius INT NULL,
  ADD COLUMN room_target_milli_celsius INT NULL;

-- Each home counts once, with the mean of its room sensors.
ALTER TABLE heat_place_day
  ADD COLUMN cold_homes BIGINT NOT NULL DEFAULT 0 COMMENT 'more than 2 K below their target',
  ADD COLUMN cool_homes BIGINT NOT NULL DEFAULT 0,
  ADD COLUMN on_target_homes BIGINT NOT NULL DEFAULT 0 COMMENT 'from 1 K below to 2 K above it',
  ADD COLUMN warm_homes BIGINT NOT NULL DEFAULT 0,
  ADD COLUMN hot_homes BIGINT NOT NULL DEFAULT 0 COMMENT '4 K or more above it',
  ADD COLUMN room_sum BIGINT NOT NULL DEFAULT 0 COMMENT 'divided by all those homes: thousandths of a degree Celsius',
  ADD COLUMN room_target_sum BIGINT NOT NULL DEFAULT 0;

-- From here on is_open is false for a finding that was dismissed and that the readings still show.
ALTER TABLE finding ADD COLUMN indication VARCHAR(32) NOT NULL DEFAULT '' COMMENT 'what its evidence points to';

-- Rows are only added. The last one of a finding counts.
CREATE TABLE IF NOT EXISTS finding_visit (
  visit_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  finding_id BIGINT UNSIGNED NOT NULL,
  result VARCHAR(16) NOT NULL COMMENT 'confirmed, dismissed, open',
  note TEXT NOT NULL,
  author VARCHAR(128) NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (visit_id),
  KEY by_finding (finding_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The sums of each unit, for selectors across buildings. Queries of heat_place_day expect no place below a building.
CREATE TABLE IF NOT EXISTS heat_unit_day LIKE heat_place_day;

-- All units of one name lie together, day by day: they are added up in one pass.
ALTER TABLE heat_unit_day
  ADD COLUMN unit VARCHAR(128) NOT NULL FIRST,
  DROP PRIMARY KEY,
  ADD PRIMARY KEY (unit, day, place_id),
  ADD KEY by_place (place_id, day);

INSERT INTO heat_request (step, subject) SELECT 6 - depth, place_id FROM heat_place WHERE depth <= 4;
