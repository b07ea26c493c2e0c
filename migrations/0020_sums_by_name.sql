-- The sums of all units, or all homes, that have a common name, for selectors across buildings. A name has 32 parts, and place_id
-- is the id of a part.
CREATE TABLE IF NOT EXISTS heat_name_day LIKE heat_place_day;

-- The parts that have all their days, and are kept up to date.
CREATE TABLE IF NOT EXISTS heat_name_part (
  place_id BIGINT UNSIGNED NOT NULL,
  PRIMARY KEY (place_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
