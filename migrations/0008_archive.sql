-- The archive: closed days of reading, as Parquet files in a folder or a bucket.
-- While a day moves, its rows are in the table reading_archiving, which exists only then.

CREATE TABLE IF NOT EXISTS archive_file (
  path VARCHAR(255) NOT NULL COMMENT 'within archive.url',
  day DATE NOT NULL COMMENT 'of UTC: all slots of the file begin on it',
  first_meter BIGINT UNSIGNED NOT NULL,
  last_meter BIGINT UNSIGNED NOT NULL,
  readings INT UNSIGNED NOT NULL,
  bytes INT UNSIGNED NOT NULL,
  crc32c INT UNSIGNED NOT NULL,
  attempt BIGINT UNSIGNED NOT NULL COMMENT 'of archive_state, when the file was written',
  is_verified TINYINT UNSIGNED NOT NULL COMMENT '0: the database still has its rows, and nobody reads it',
  PRIMARY KEY (path),
  KEY by_day (day, first_meter),
  KEY by_attempt (is_verified, attempt)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- One row, once something was archived.
CREATE TABLE IF NOT EXISTS archive_state (
  id TINYINT UNSIGNED NOT NULL COMMENT '1',
  attempt BIGINT UNSIGNED NOT NULL COMMENT 'Unix ms, always rising: only the last attempt to archive a day may complete',
  before_day DATE NOT NULL COMMENT 'no reading of this day or a later one has left the table reading',
  PRIMARY KEY (id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
