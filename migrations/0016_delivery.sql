ALTER TABLE household_entry ADD KEY by_account (account);

-- The first and the last row of each month of counter_day.
CREATE TABLE IF NOT EXISTS counter_month (
  meter_id BIGINT UNSIGNED NOT NULL,
  counter VARCHAR(16) NOT NULL,
  month DATE NOT NULL,
  first_slot_ms BIGINT UNSIGNED NOT NULL,
  first_booked_ms BIGINT UNSIGNED NOT NULL,
  first_register BIGINT NOT NULL,
  last_slot_ms BIGINT UNSIGNED NOT NULL,
  last_booked_ms BIGINT UNSIGNED NOT NULL,
  last_register BIGINT NOT NULL,
  due_value BIGINT NULL,
  due_date VARCHAR(10) NOT NULL,
  identity VARCHAR(32) NOT NULL,
  steepest BIGINT NULL COMMENT 'the highest rise per hour between its days; NULL: they tell more than this row',
  PRIMARY KEY (meter_id, counter, month)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Rows are only added. The last one for a home, an account and a day counts.
CREATE TABLE IF NOT EXISTS advance_entry (
  entry_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  statement_key CHAR(16) NOT NULL,
  building_key BINARY(16) NOT NULL,
  region VARCHAR(128) NOT NULL,
  station VARCHAR(128) NOT NULL,
  community VARCHAR(128) NOT NULL,
  building VARCHAR(128) NOT NULL,
  unit VARCHAR(128) NOT NULL,
  household VARCHAR(128) NOT NULL,
  account VARCHAR(128) NOT NULL,
  day DATE NOT NULL,
  currency VARCHAR(3) NOT NULL,
  amount DECIMAL(16, 3) NOT NULL COMMENT '0: there is none',
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (entry_id),
  KEY by_statement (statement_key, day),
  KEY by_building (building_key, day),
  KEY by_time (entered_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Rows are only added. The last one for a name counts.
CREATE TABLE IF NOT EXISTS issuer_entry (
  entry_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT,
  removes BOOLEAN NOT NULL,
  message BLOB NOT NULL COMMENT 'Issuer',
  author VARCHAR(128) NOT NULL,
  reason TEXT NOT NULL,
  entered_at DATETIME(3) NOT NULL,
  PRIMARY KEY (entry_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Where an account is reached today. Former addresses are not kept.
CREATE TABLE IF NOT EXISTS account_contact (
  account VARCHAR(128) NOT NULL,
  address TEXT NOT NULL,
  email VARCHAR(254) NOT NULL,
  language VARCHAR(2) NOT NULL,
  is_erased BOOLEAN NOT NULL,
  link_generation INT UNSIGNED NOT NULL COMMENT 'links of another one are revoked',
  changed_at DATETIME(3) NOT NULL,
  PRIMARY KEY (account),
  KEY by_time (changed_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS resident_link (
  token_hash BINARY(32) NOT NULL COMMENT 'SHA-256',
  account VARCHAR(128) NOT NULL,
  link_generation INT UNSIGNED NOT NULL,
  expires_at DATETIME(3) NOT NULL,
  PRIMARY KEY (token_hash),
  KEY by_expiry (expires_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- What an account used in one home and month.
CREATE TABLE IF NOT EXISTS monthly_use (
  month DATE NOT NULL,
  statement_key CHAR(16) NOT NULL,
  sort_key VARBINARY(255) NOT NULL,
  region VARCHAR(128) NOT NULL,
  station VARCHAR(128) NOT NULL,
  community VARCHAR(128) NOT NULL,
  building VARCHAR(128) NOT NULL,
  unit VARCHAR(128) NOT NULL,
  household VARCHAR(128) NOT NULL,
  place VARCHAR(800) NOT NULL,
  account VARCHAR(128) NOT NULL,
  name VARCHAR(128) NOT NULL,
  from_day DATE NOT NULL,
  to_day DATE NOT NULL,
  area_m2 DECIMAL(12, 2) NULL,
  heating_kwh DECIMAL(30, 3) NULL COMMENT 'NULL: see problem',
  hot_water_kwh DECIMAL(30, 3) NULL,
  is_shared BOOLEAN NOT NULL COMMENT 'it is a share of what the building took',
  is_estimated BOOLEAN NOT NULL,
  problem TEXT NOT NULL,
  version BIGINT UNSIGNED NOT NULL COMMENT 'of its mailing',
  PRIMARY KEY (month, statement_key),
  KEY by_statement (statement_key, month),
  KEY by_order (month, sort_key)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Only of places with so many homes that it tells nothing of one.
CREATE TABLE IF NOT EXISTS monthly_average (
  month DATE NOT NULL,
  place_key BINARY(16) NOT NULL,
  part VARCHAR(16) NOT NULL COMMENT 'heating, hot-water',
  is_by_area BOOLEAN NOT NULL,
  kwh DECIMAL(30, 6) NOT NULL COMMENT 'per m2, or else per home',
  PRIMARY KEY (month, place_key, part, is_by_area)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Whoever changes the messages or the figures of a mailing locks its row first.
CREATE TABLE IF NOT EXISTS mailing (
  mailing VARCHAR(20) NOT NULL COMMENT 'the number of a run, or a month as 2026-11',
  sent BIGINT UNSIGNED NOT NULL DEFAULT 0 COMMENT 'the replicated state has this count too',
  version BIGINT UNSIGNED NOT NULL DEFAULT 0 COMMENT 'of a month: a calculation of an earlier one writes nothing more',
  is_calculated BOOLEAN NOT NULL DEFAULT FALSE,
  is_queued BOOLEAN NOT NULL DEFAULT FALSE COMMENT 'of a month: the leader has put it into the outbox',
  PRIMARY KEY (mailing)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS outbox (
  mailing VARCHAR(20) NOT NULL,
  statement_key CHAR(16) NOT NULL,
  state VARCHAR(16) NOT NULL COMMENT 'waiting, sent, refused, unknown',
  resent INT UNSIGNED NOT NULL COMMENT 'how often a person has sent it again after it was sent',
  deferrals INT UNSIGNED NOT NULL,
  email VARCHAR(254) NOT NULL COMMENT 'of the last attempt',
  answer TEXT NOT NULL,
  state_at DATETIME(3) NOT NULL,
  due_at DATETIME(3) NOT NULL,
  PRIMARY KEY (mailing, statement_key),
  KEY by_state (state, due_at),
  KEY by_mailing (mailing, state)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
