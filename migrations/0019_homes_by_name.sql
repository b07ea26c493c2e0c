-- For selectors that name a home in every building.
ALTER TABLE heat_place ADD KEY by_household (household);
