//! Answers that take long to work out on a large plant. Everybody who asks within a moment gets the same one, so that many open
//! consoles cost no more than one.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// An answer is kept for so many times as long as it took: working it out again and again takes a fifth of a processor at most.
const LIFE_FACTOR: u32 = 4;
const LIFE_MAX: Duration = Duration::from_secs(10);

type Place<T> = Arc<tokio::sync::Mutex<Option<KeptAnswer<T>>>>;

/// Clones share the answers.
#[derive(Debug)]
pub struct KeptAnswers<T> {
    /// By what was asked, such as the caller's area.
    by_question: Arc<Mutex<HashMap<String, Place<T>>>>,
    life_min: Duration,
}

impl<T> Clone for KeptAnswers<T> {
    fn clone(&self) -> Self {
        Self { by_question: Arc::clone(&self.by_question), life_min: self.life_min }
    }
}

#[derive(Debug)]
struct KeptAnswer<T> {
    answer: Arc<T>,
    until: Instant,
}

impl<T: Send + Sync + 'static> KeptAnswers<T> {
    /// Each answer is kept for `life_min` at least.
    pub fn new(life_min: Duration) -> Self {
        Self { by_question: Arc::default(), life_min }
    }

    /// The answer that is kept for `question`, if it `will_do`; else a new one. Whoever asks meanwhile waits for it.
    pub async fn get<E>(
        &self,
        question: String,
        will_do: impl Fn(&T) -> bool,
        make: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let life = |_: &T, took: Duration| (took * LIFE_FACTOR).min(LIFE_MAX);
        self.get_for(question, will_do, life, make).await
    }

    /// The same where `life` says how long an answer is kept, given the time that it took.
    pub async fn get_for<E>(
        &self,
        question: String,
        will_do: impl Fn(&T) -> bool,
        life: impl Fn(&T, Duration) -> Duration,
        make: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let place = self.place_of(question);
        let mut kept = place.lock().await;
        if let Some(kept) = kept.as_ref().filter(|kept| Instant::now() < kept.until && will_do(&kept.answer)) {
            return Ok(Arc::clone(&kept.answer));
        }
        let began = Instant::now();
        let answer = Arc::new(make.await?);
        let life = life(&answer, began.elapsed()).max(self.life_min);
        let until = Instant::now() + life;
        *kept = Some(KeptAnswer { answer: Arc::clone(&answer), until });
        drop(kept);
        tokio::spawn(async move {
            tokio::time::sleep(life).await;
            // It may be large.
            place.lock().await.take_if(|kept| kept.until == until);
        });
        Ok(answer)
    }

    /// Where the answer to `question` is kept. Forgets the questions that have no answer and no caller.
    fn place_of(&self, question: String) -> Place<T> {
        let mut places = self.by_question.lock().unwrap_or_else(PoisonError::into_inner);
        places.retain(|_, place| Arc::strong_count(place) > 1);
        Arc::clone(places.entry(question).or_default())
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    async fn get(answers: &KeptAnswers<u32>, area: &str, least: u32, new: u32) -> u32 {
        let make = async { Ok::<_, Infallible>(new) };
        let answer = answers.get(area.to_owned(), |kept| *kept >= least, make).await;
        *answer.expect("nothing fails")
    }

    #[tokio::test]
    async fn an_answer_is_shared_within_an_area_for_as_long_as_it_will_do() {
        let answers = KeptAnswers::new(Duration::from_secs(60));
        assert_eq!(get(&answers, "", 0, 1).await, 1);
        assert_eq!(get(&answers, "", 0, 2).await, 1, "the first one is kept");
        assert_eq!(get(&answers, "station=S1", 0, 3).await, 3, "another area has its own");
        assert_eq!(get(&answers, "", 2, 4).await, 4, "the first one is too old");
    }

    #[tokio::test]
    async fn an_answer_that_is_over_leaves_no_memory_behind() {
        let answers = KeptAnswers::new(Duration::from_millis(5));
        let make = async { Ok::<_, Infallible>(1) };
        let Ok(answer) = answers.get(String::new(), |_| true, make).await;
        let kept = Arc::downgrade(&answer);
        drop(answer);
        let freed = async {
            while kept.strong_count() > 0 {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        assert!(tokio::time::timeout(Duration::from_secs(30), freed).await.is_ok(), "the answer is still in memory");
    }
}
