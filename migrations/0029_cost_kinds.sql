-- A cost has a kind. Fuel is divided over time by heat.

ALTER TABLE cost_entry ADD COLUMN kind VARCHAR(16) NOT NULL DEFAULT '' COMMENT 'fuel, electricity, maintenance, metering, other; empty: by its name';
