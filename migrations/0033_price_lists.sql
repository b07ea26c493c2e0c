-- Capacities and other facts of homes and buildings, and what an invoice states beside its amount.

ALTER TABLE household_entry ADD COLUMN facts TEXT NULL COMMENT 'a JSON object of texts';

ALTER TABLE cost_entry ADD COLUMN details BLOB NULL COMMENT 'Cost: its quantity, CO2, labour and taxes';
