//! Statistics that a few wild values do not move.

/// Most samples are the days of four weeks.
const USUAL_VALUES: usize = 32;
/// The median absolute deviation of a normal distribution, in standard deviations.
const MAD: f64 = 0.6745;
/// A value so many standard deviations off counts half. Of normal values, such a mean is 95 % as efficient as the plain one.
const CAUCHY: f64 = 2.385;

pub(crate) fn quantile(values: impl IntoIterator<Item = f64>, share: f64) -> Option<f64> {
    let mut keys = Vec::with_capacity(USUAL_VALUES);
    keys.extend(values.into_iter().map(|value| ordered(value.to_bits() as i64)));
    keys.sort_unstable();
    let place = keys.len().checked_sub(1)? as f64 * share;
    let at = |place: usize| keys.get(place).map(|key| f64::from_bits(ordered(*key) as u64));
    let below = at(place as usize)?;
    Some(below + (at(place as usize + 1).unwrap_or(below) - below) * place.fract())
}

/// From the bits of a float to an integer of the same order, and back. A few integers are sorted much faster.
const fn ordered(bits: i64) -> i64 {
    if bits < 0 { bits ^ i64::MAX } else { bits }
}

pub(crate) fn median(values: impl IntoIterator<Item = f64>) -> Option<f64> {
    quantile(values, 0.5)
}

pub(crate) fn mean(values: impl IntoIterator<Item = f64>) -> Option<f64> {
    let (count, sum) = values.into_iter().fold((0.0, 0.0), |(count, sum), value| (count + 1.0, sum + value));
    (count > 0.0).then(|| sum / count)
}

/// A mean in which values count less the further they are from the median. Of a few values it scatters less than that does.
pub(crate) fn robust_mean(values: &[f64]) -> Option<f64> {
    let (middle, far) = (median(values.iter().copied())?, CAUCHY * deviation(values));
    let weight = |value: &f64| (1.0 + ((value - middle) / far).powi(2)).recip();
    let weighted = values.iter().map(|value| weight(value) * value).sum::<f64>();
    Some(if far > 0.0 { weighted / values.iter().map(weight).sum::<f64>() } else { middle })
}

/// The least and the greatest.
pub(crate) fn range(values: impl IntoIterator<Item = f64>) -> Option<(f64, f64)> {
    values.into_iter().map(|value| (value, value)).reduce(|all, one| (all.0.min(one.0), all.1.max(one.1)))
}

/// The standard deviation of a series. It is taken from one value to the next, so a lasting shift does not widen it.
pub(crate) fn scatter(series: &[f64]) -> f64 {
    let steps = series.iter().zip(series.iter().skip(1)).map(|(one, next)| (next - one).abs());
    median(steps).map_or(0.0, |step| step / MAD / std::f64::consts::SQRT_2)
}

/// The standard deviation about the median.
pub(crate) fn deviation(values: &[f64]) -> f64 {
    let middle = median(values.iter().copied()).unwrap_or(0.0);
    median(values.iter().map(|value| (value - middle).abs())).map_or(0.0, |distance| distance / MAD)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quantile_lies_between_its_two_values_whatever_their_signs() {
        let at = |share| quantile([3.0, -1.0, 0.0, -8.0, 0.5], share);
        assert_eq!([0.0, 0.125, 0.5, 1.0].map(at), [-8.0, -4.5, 0.0, 3.0].map(Some));
        assert_eq!(median([]), None);
    }

    #[test]
    fn a_robust_mean_follows_near_values_and_no_wild_one() {
        let of = |last| robust_mean(&[0.9, 1.0, 1.0, 1.1, last]).expect("values");
        assert!((1.02..1.04).contains(&of(1.2)) && of(9.0) < 1.01, "{} {}", of(1.2), of(9.0));
        assert_eq!([robust_mean(&[2.0, 2.0, 9.0]), robust_mean(&[])], [Some(2.0), None]);
    }
}
