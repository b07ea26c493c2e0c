-- A dump from before this migration leaves the table as it is, and its row would vouch for changes that the dump lacks.
DROP TABLE IF EXISTS billing_journal;

-- One row. Each change of billing data raises its number in the same transaction.
CREATE TABLE IF NOT EXISTS billing_journal (
  id TINYINT UNSIGNED NOT NULL COMMENT '1',
  last_change BIGINT UNSIGNED NOT NULL,
  PRIMARY KEY (id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

INSERT IGNORE INTO billing_journal (id, last_change) VALUES (1, 0);
