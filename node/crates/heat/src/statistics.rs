//! Statistics that a few wild values do not move.

/// The median absolute deviation of a normal distribution, in standard deviations.
const MAD: f64 = 0.6745;

pub(crate) fn quantile(values: impl IntoIterator<Item = f64>, share: f64) -> Option<f64> {
    let mut values: Vec<f64> = values.into_iter().collect();
    let place = values.len().checked_sub(1)? as f64 * share;
    let (_, below, rest) = values.select_nth_unstable_by(place as usize, f64::total_cmp);
    let above = rest.iter().copied().reduce(f64::min).unwrap_or(*below);
    Some(*below + (above - *below) * place.fract())
}

pub(crate) fn median(values: impl IntoIterator<Item = f64>) -> Option<f64> {
    quantile(values, 0.5)
}

pub(crate) fn mean(values: impl IntoIterator<Item = f64>) -> Option<f64> {
    let (count, sum) = values.into_iter().fold((0.0, 0.0), |(count, sum), value| (count + 1.0, sum + value));
    (count > 0.0).then(|| sum / count)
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
