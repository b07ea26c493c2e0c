-- The feed: a row for each transaction that has stored or changed readings, numbered in the order of their commits.
-- Row 0 has no readings. A transaction locks it from its row's insert to its commit.

CREATE TABLE IF NOT EXISTS feed_batch (
  number BIGINT UNSIGNED NOT NULL COMMENT 'without gaps, except before a row without keys',
  token BIGINT UNSIGNED NOT NULL COMMENT 'random: tells this row from one with the same number before a restore',
  committed_at DATETIME(3) NOT NULL,
  readings INT UNSIGNED NOT NULL,
  total BIGINT UNSIGNED NOT NULL COMMENT 'the readings of this row and of all before it',
  oldest_slot DATETIME(3) NOT NULL COMMENT 'without keys: also of the deleted rows before it',
  reading_keys LONGBLOB NULL COMMENT 'NULL once they have expired',
  PRIMARY KEY (number)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
