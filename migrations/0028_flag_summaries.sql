-- flag_bitmap also summarises each day and each period of 32 days.

ALTER TABLE flag_bitmap COMMENT 'flag + 64: the union of a day, flag + 128: of 32 days; their slot is the last millisecond, their kind 0';

-- The leader indexes existing rows, from the newest backwards.
UPDATE keeper_progress SET day = '9000-01-01', after_meter = 1
WHERE duty = 'reading-flags' AND EXISTS (SELECT 1 FROM reading) OR duty = 'missed-flags' AND EXISTS (SELECT 1 FROM missed);
