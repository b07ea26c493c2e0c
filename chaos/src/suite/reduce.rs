//! Reduces a failing schedule to the steps that matter, by delta debugging.

use anyhow::Result;

use super::schedule::Schedule;

/// Takes steps out for as long as the rest still `fails`. No single step of the result can be left out.
pub async fn reduce(mut schedule: Schedule, mut fails: impl AsyncFnMut(&Schedule) -> Result<bool>) -> Result<Schedule> {
    let mut length = schedule.steps().count().div_ceil(2);
    while length > 0 {
        let (mut first, mut has_shrunk) = (0, false);
        while first < schedule.steps().count() {
            let rest = schedule.only(|place, _| !(first..first + length).contains(&place));
            if fails(&rest).await? {
                (schedule, has_shrunk) = (rest, true);
            } else {
                first += length;
            }
        }
        length = if length == 1 { usize::from(has_shrunk) } else { length.div_ceil(2) };
    }
    Ok(schedule)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::random::Random;
    use crate::suite::fault::Fault;
    use crate::suite::generate::generate;

    #[tokio::test]
    async fn only_the_steps_that_cause_the_failure_are_left() {
        for seed in 0..50 {
            let schedule = generate(seed, Duration::from_secs(300), 3, Fault::all());
            let mut random = Random::new(seed);
            let count = schedule.steps().count() as u64;
            let places: Vec<_> = (0..seed % 4).map(|_| (random.number() % count) as usize).collect();
            let causes = schedule.only(|place, _| places.contains(&place));
            let fails =
                async |tried: &Schedule| Ok(causes.steps().all(|cause| tried.steps().any(|step| step == cause)));
            assert_eq!(reduce(schedule, fails).await.expect("no error"), causes, "seed {seed}");
        }
    }
}
