-- Earlier days stay without it, like those of a meter that sends no flow.
ALTER TABLE heat_meter_day
  ADD COLUMN base_flow_millilitre_per_hour BIGINT NULL COMMENT 'the flow that 85 % of its readings reach';
