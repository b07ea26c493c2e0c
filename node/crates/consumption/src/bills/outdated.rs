//! Whether an issued run would come out otherwise now, and by how much.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{Decimal, Money, Run, money};
use billing_store::{AdvanceSpan, BillingStore};
use reading_store::DatabaseError;

use super::Calculator;
use super::issued_runs::{Candidates, IssuedRuns};

/// The number of buildings that are examined together, and in all for one run: somebody waits for a list.
const PAGE_BUILDINGS: usize = 25;
const BUILDINGS_MAX: usize = 250;

impl IssuedRuns {
    /// Returns how `run` differs from what would be calculated now. `None` if `run` holds, or later runs have carried all that differs.
    /// `calculator` is of any period.
    pub async fn outdated(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        run: &Run,
    ) -> Result<Option<api::Outdated>, DatabaseError> {
        let calculator = calculator.of_run(run, self.issued());
        let candidates = self.candidates(store, &calculator, run).await?;
        let examined: Vec<_> = candidates.iter().take(BUILDINGS_MAX).collect();
        let mut stakes = Vec::<(String, Option<Money>)>::new();
        let mut needs_correction = false;
        for page in examined.chunks(PAGE_BUILDINGS) {
            let page: Candidates =
                page.iter().map(|(building, candidate)| (**building, (*candidate).clone())).collect();
            let differences = self.examine(store, &calculator, run, &page).await?.differences;
            for difference in differences.into_iter().filter(|difference| !difference.is_free()) {
                needs_correction |= difference.carrying.is_none();
                stakes.push((difference.key, difference.stake));
            }
        }
        let keys =
            store.keys_with_advances(&[AdvanceSpan { days: run.period, entered_after: run.drafted_at }], None).await?;
        let own = if keys.is_empty() { Vec::new() } else { store.statements_with_keys(run.id, &keys).await? };
        let keys: Vec<String> = own.into_iter().map(|statement| statement.key).collect();
        let accounts = self.accounts(store, &keys).await?;
        for late in accounts.iter().filter_map(|it| billing::late_advances(&it.advances, &it.issued, None)) {
            stakes.push((late.key, Some(Money::new(-late.amount.amount, &late.amount.currency))));
        }
        let mut sums = BTreeMap::<&str, [Decimal; 2]>::new();
        for stake in stakes.iter().filter_map(|(_, stake)| stake.as_ref()) {
            let [too_little, too_much] = sums.entry(&stake.currency).or_default();
            *too_little += stake.amount.max(Decimal::ZERO);
            *too_much -= stake.amount.min(Decimal::ZERO);
        }
        let texts = |amount: fn(&[Decimal; 2]) -> Decimal| {
            let nonzero = sums.iter().filter(|(_, sums)| !amount(sums).is_zero());
            nonzero
                .map(|(currency, sums)| ((*currency).to_owned(), money(amount(sums), currency).to_string()))
                .collect()
        };
        let statements = stakes.iter().map(|(key, _)| key).collect::<BTreeSet<_>>().len() as u64;
        Ok((statements > 0).then(|| api::Outdated {
            statements,
            too_little: texts(|[too_little, _]| *too_little),
            too_much: texts(|[_, too_much]| *too_much),
            needs_correction,
            is_partial: candidates.len() > BUILDINGS_MAX,
        }))
    }
}
