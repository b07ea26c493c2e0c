-- The places that were renamed. The journal keeps only this row of a rename, and a restore repeats the rename from it.
CREATE TABLE IF NOT EXISTS place_rename (
  rename_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  from_labels JSON NOT NULL,
  to_labels JSON NOT NULL,
  selectors JSON NOT NULL COMMENT 'the new wording of the selectors of tariffs, issuers and runs, by their old wording',
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (rename_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
