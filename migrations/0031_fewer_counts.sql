-- Counts of slots are kept in slot_tally, slot_total and slot_pack alone, and heat is summed only by place.

DROP TABLE IF EXISTS slot_sum, slot_group, summed_duty;
DROP TABLE IF EXISTS recent_sum, recent_miss, recent_hour, recent_day, open_total;
DROP TABLE IF EXISTS heat_name_day, heat_name_part, heat_label_day, heat_label_sum;
DROP TABLE IF EXISTS flagged_slot;

DELETE FROM keeper_progress WHERE duty = 'summed';
DELETE FROM rollup_due WHERE span = 4;
DELETE FROM heat_request WHERE step = 8;
