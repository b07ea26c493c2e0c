-- The heat of the meters that share a custom label, for each station and region.
CREATE TABLE IF NOT EXISTS heat_label_sum (
  place_id BIGINT UNSIGNED NOT NULL,
  label_id BIGINT UNSIGNED NOT NULL COMMENT 'a digest of its name and value',
  sum_id BIGINT UNSIGNED NOT NULL COMMENT 'a digest of what is added up',
  PRIMARY KEY (place_id, label_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Here place_id is a sum_id.
CREATE TABLE IF NOT EXISTS heat_label_day LIKE heat_place_day;

ALTER TABLE heat_label_day
  ADD COLUMN floor_area BIGINT NOT NULL COMMENT 'also of the homes without a figure, in hundredths of m2';
