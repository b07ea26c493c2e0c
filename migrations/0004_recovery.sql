-- What a restored cluster needs from its database: how far the cluster had come, and all settings of its lines.

CREATE TABLE IF NOT EXISTS cluster_progress (
  id TINYINT UNSIGNED NOT NULL COMMENT '1',
  generation BIGINT UNSIGNED NOT NULL DEFAULT 0 COMMENT 'rises with each recovery; a leader of an earlier one stops',
  applied BIGINT UNSIGNED NOT NULL DEFAULT 0 COMMENT 'the highest index of the Raft log',
  last_node BIGINT UNSIGNED NOT NULL DEFAULT 0 COMMENT 'the highest id given; the next columns likewise',
  last_line BIGINT UNSIGNED NOT NULL DEFAULT 0,
  last_meter BIGINT UNSIGNED NOT NULL DEFAULT 0,
  last_command BIGINT UNSIGNED NOT NULL DEFAULT 0,
  last_act BIGINT UNSIGNED NOT NULL DEFAULT 0,
  last_alarm BIGINT UNSIGNED NOT NULL DEFAULT 0,
  last_alarm_event BIGINT UNSIGNED NOT NULL DEFAULT 0,
  plant MEDIUMBLOB NULL COMMENT 'calendar and schedule policies, encoded as a replicated state',
  written_at DATETIME(3) NULL,
  PRIMARY KEY (id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

ALTER TABLE line
  ADD COLUMN extra_answer_ms INT UNSIGNED NOT NULL DEFAULT 0,
  ADD COLUMN repeats TINYINT UNSIGNED NOT NULL DEFAULT 2,
  ADD COLUMN requires JSON NULL COMMENT 'labels that a node needs to hold the line';
