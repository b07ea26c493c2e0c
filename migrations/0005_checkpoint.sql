-- The last checkpoint: how far the cluster has written. Both tables get the same row in one transaction.
-- A dump restores tables in the order of their names, so the two rows differ from its first table until its last.

CREATE TABLE IF NOT EXISTS aa_checkpoint (
  id TINYINT UNSIGNED NOT NULL COMMENT '1',
  number BIGINT UNSIGNED NOT NULL COMMENT 'grows with every checkpoint',
  at DATETIME(3) NOT NULL,
  contents MEDIUMTEXT NOT NULL COMMENT 'JSON: what the database had at this checkpoint',
  PRIMARY KEY (id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS zz_checkpoint (
  id TINYINT UNSIGNED NOT NULL COMMENT '1',
  number BIGINT UNSIGNED NOT NULL COMMENT 'grows with every checkpoint',
  at DATETIME(3) NOT NULL,
  contents MEDIUMTEXT NOT NULL COMMENT 'JSON: what the database had at this checkpoint',
  PRIMARY KEY (id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
