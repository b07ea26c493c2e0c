-- The names of an account that a person has confirmed as one holder's.
CREATE TABLE IF NOT EXISTS account_holder (
  account VARCHAR(128) NOT NULL,
  names MEDIUMTEXT NOT NULL COMMENT 'one in a line',
  changed_at DATETIME(3) NOT NULL,
  PRIMARY KEY (account),
  KEY by_time (changed_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
