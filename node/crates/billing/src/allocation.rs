//! Shares an amount by weights, so that the shares add up exactly: the method of largest remainders.

use std::cmp::Reverse;

use rust_decimal::Decimal;

use crate::units::rounded;

/// The decimals in which heat is shared: Wh, where the amounts are kWh.
const DECIMALS: u32 = 3;
const WEIGHT_DECIMALS: u32 = 6;

fn steps(number: Decimal, decimals: u32) -> i128 {
    let mut number = rounded(number, decimals);
    number.rescale(decimals);
    number.mantissa()
}

/// Shares `amount` by `weights`, in thousandths. `None` if there is something to share and no weight. Of equal remainders the earlier one
/// gets more.
pub(crate) fn allocate(amount: Decimal, weights: &[Decimal]) -> Option<Vec<Decimal>> {
    allocate_in(DECIMALS, amount, weights)
}

/// The same, in shares with so many `decimals`.
pub(crate) fn allocate_in(decimals: u32, amount: Decimal, weights: &[Decimal]) -> Option<Vec<Decimal>> {
    let amount = steps(amount, decimals);
    let weights: Vec<i128> = weights.iter().map(|weight| steps(*weight, WEIGHT_DECIMALS).max(0)).collect();
    let all: i128 = weights.iter().sum();
    if all == 0 {
        return (amount == 0).then(|| vec![Decimal::ZERO; weights.len()]);
    }
    let share = |(position, weight): (usize, &i128)| {
        (position, (amount * weight).div_euclid(all), (amount * weight).rem_euclid(all))
    };
    let mut shares: Vec<_> = weights.iter().enumerate().map(share).collect();
    let left = amount - shares.iter().map(|(_, share, _)| share).sum::<i128>();
    shares.sort_by_key(|(_, _, remainder)| Reverse(*remainder));
    shares.iter_mut().zip(0..left).for_each(|((_, share, _), _)| *share += 1);
    shares.sort_unstable();
    Some(shares.into_iter().map(|(_, share, _)| Decimal::from_i128_with_scale(share, decimals).normalize()).collect())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(6), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn shares_add_up_exactly_and_none_is_a_watt_hour_off(
            amount in -1_000..1_000_000_000_000_i64,
            weights in proptest::collection::vec(prop_oneof![Just(0), 0..9_i64, 0..1_000_000_000_i64], 0..40),
        ) {
            let amount = Decimal::new(amount, 3);
            let weights: Vec<_> = weights.into_iter().map(|weight| Decimal::new(weight, 2)).collect();
            let all: Decimal = weights.iter().sum();
            let shares = allocate(amount, &weights);
            prop_assert_eq!(shares.is_some(), !all.is_zero() || amount.is_zero());
            if let Some(shares) = shares.filter(|_| !all.is_zero()) {
                prop_assert_eq!(shares.iter().sum::<Decimal>(), amount);
                for (share, weight) in shares.iter().zip(&weights) {
                    prop_assert!((share - amount * weight / all).abs() < Decimal::new(1, 3));
                }
            }
        }
    }
}
