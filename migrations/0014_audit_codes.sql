-- The codes of an entry's texts. Rows without them get theirs by matching the English text.
ALTER TABLE audit
  ADD COLUMN what_code VARCHAR(64) NULL,
  ADD COLUMN what_parameters MEDIUMTEXT NULL COMMENT 'a JSON object',
  ADD COLUMN result_code VARCHAR(64) NULL,
  ADD COLUMN result_parameters MEDIUMTEXT NULL COMMENT 'a JSON object';
