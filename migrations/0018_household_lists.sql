-- The lists of households and accounts are grouped while one of the first two is read in its order, without the table and without a sort.
ALTER TABLE household_entry
  ADD KEY homes_in_order (sort_key, cancels, from_day, account, name, area_m2),
  ADD KEY accounts_in_order (account, from_day, name, sort_key),
  ADD KEY cancellations (cancels),
  DROP KEY by_account;
