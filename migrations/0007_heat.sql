-- The heat analysis. The leader makes all of this from readings, edits and households, and can make it again; only heat_setting and
-- the ids and times of findings are not derived. A day is a civil day of the plant.

-- One row: which days are analysed.
CREATE TABLE IF NOT EXISTS heat_analysis (
  id TINYINT UNSIGNED NOT NULL COMMENT '1',
  zone VARCHAR(64) NOT NULL,
  from_day DATE NOT NULL,
  to_day DATE NOT NULL COMMENT 'the day after the last one that was requested',
  complete_to_day DATE NULL COMMENT 'the day after the last one that is complete',
  PRIMARY KEY (id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- What has to be analysed. Whoever changes an input adds a row in the same transaction; the leader deletes it with its result.
CREATE TABLE IF NOT EXISTS heat_request (
  request_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  step TINYINT UNSIGNED NOT NULL COMMENT '0 all meters, 1 a meter, 2 to 6 the sums of a building .. the plant, 7 findings',
  subject BIGINT UNSIGNED NOT NULL COMMENT 'a meter_id or a place_id',
  from_day DATE NULL COMMENT 'NULL: from the first analysed day',
  PRIMARY KEY (request_id),
  KEY by_subject (step, subject)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS heat_setting (
  name VARCHAR(32) NOT NULL,
  value VARCHAR(128) NOT NULL,
  PRIMARY KEY (name)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Every place that has or had a heat meter, and every place above one. The plant has empty labels.
CREATE TABLE IF NOT EXISTS heat_place (
  place_id BIGINT UNSIGNED NOT NULL COMMENT 'a digest of its labels',
  parent_id BIGINT UNSIGNED NULL,
  depth TINYINT UNSIGNED NOT NULL COMMENT 'its lowest label: 0 none, 1 region .. 4 building, 5 unit, 6 household',
  region VARCHAR(128) NOT NULL,
  station VARCHAR(128) NOT NULL,
  community VARCHAR(128) NOT NULL,
  building VARCHAR(128) NOT NULL,
  unit VARCHAR(128) NOT NULL,
  household VARCHAR(128) NOT NULL,
  PRIMARY KEY (place_id),
  KEY by_parent (parent_id),
  KEY by_depth (depth, building)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Where each heat meter is or was.
CREATE TABLE IF NOT EXISTS heat_meter (
  meter_id BIGINT UNSIGNED NOT NULL,
  place_id BIGINT UNSIGNED NOT NULL,
  site_id BIGINT UNSIGNED NOT NULL COMMENT 'the place without unit and household',
  PRIMARY KEY (meter_id, place_id),
  KEY by_place (place_id),
  KEY by_site (site_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS heat_meter_day (
  meter_id BIGINT UNSIGNED NOT NULL,
  day DATE NOT NULL,
  place_id BIGINT UNSIGNED NOT NULL COMMENT 'where it was on that day',
  energy_joule BIGINT NULL COMMENT 'validated, as in a bill',
  volume_millilitre BIGINT NULL,
  estimated_energy_joule BIGINT NOT NULL COMMENT 'the part that is estimated',
  estimated_volume_millilitre BIGINT NOT NULL,
  supply_milli_celsius INT NULL COMMENT 'weighted by flow',
  return_milli_celsius INT NULL,
  counted_energy_joule BIGINT NULL COMMENT 'this and the rest: what the rules need of the single readings',
  counted_volume_millilitre BIGINT NULL,
  implied_energy_joule BIGINT NULL,
  closed_volume_millilitre BIGINT NOT NULL,
  intervals SMALLINT UNSIGNED NOT NULL,
  observed_minutes SMALLINT UNSIGNED NOT NULL,
  flow_minutes SMALLINT UNSIGNED NOT NULL,
  reversed_minutes SMALLINT UNSIGNED NOT NULL,
  closed_minutes SMALLINT UNSIGNED NOT NULL,
  PRIMARY KEY (meter_id, day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The sums of each place from building to plant: of its own meters where they have a figure, else of the places within. All columns
-- can be added over days, and over places of which none lies within another.
CREATE TABLE IF NOT EXISTS heat_place_day (
  place_id BIGINT UNSIGNED NOT NULL,
  day DATE NOT NULL,
  energy_joule BIGINT NOT NULL,
  estimated_energy_joule BIGINT NOT NULL,
  volume_millilitre BIGINT NOT NULL,
  estimated_volume_millilitre BIGINT NOT NULL,
  energy_with_volume_joule BIGINT NOT NULL COMMENT 'of the meters that have a volume',
  weight BIGINT NOT NULL COMMENT 'of the meters that have temperatures',
  weighted_supply BIGINT NOT NULL COMMENT 'divided by weight: thousandths of a degree Celsius',
  weighted_return BIGINT NOT NULL,
  energy_with_area_joule BIGINT NOT NULL COMMENT 'of the places whose floor area is known',
  area_days BIGINT NOT NULL COMMENT 'their floor area, in hundredths of m2',
  meter_days BIGINT NOT NULL COMMENT 'the meters that are counted',
  PRIMARY KEY (place_id, day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS finding (
  finding_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  meter_id BIGINT UNSIGNED NOT NULL,
  kind VARCHAR(32) NOT NULL,
  is_open BOOLEAN NULL COMMENT 'true or NULL, so that a meter has one open finding of a kind',
  since_day DATE NOT NULL,
  last_day DATE NOT NULL COMMENT 'the last day after which it held',
  cost_joule BIGINT NOT NULL COMMENT 'the heat at stake per day',
  water_millilitre BIGINT NOT NULL COMMENT 'excess or leaking, per day',
  value BIGINT NOT NULL COMMENT 'by its kind: J, mL, thousandths of a degree, or days',
  expected BIGINT NOT NULL,
  evidence TEXT NOT NULL COMMENT 'JSON: [day, value, expected] for each day',
  opened_at DATETIME(3) NOT NULL,
  closed_at DATETIME(3) NULL,
  PRIMARY KEY (finding_id),
  UNIQUE KEY by_meter (meter_id, kind, is_open),
  KEY by_cost (is_open, cost_joule, kind, meter_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
