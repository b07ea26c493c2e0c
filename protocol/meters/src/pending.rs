//! Requests whose replies may still arrive, oldest first. The queue outlives a dialogue, so that a late reply is attributed to
//! the request that caused it.
//!
//! A reply settles the oldest request that it fits. Replies keep their order, so the requests before that one will not be
//! answered any more. The queue may therefore hold a request that was lost, but never lacks one that is still being answered.

/// How long after the end of its dialogue a request may still be answered, ms.
pub const REPLY_LIFETIME_MS: u64 = 120_000;
/// The most requests remembered. A line of silent meters sends fewer within [`REPLY_LIFETIME_MS`].
const MOST_PENDING: usize = 2_048;

/// A request that was sent.
#[derive(Debug, Clone)]
pub(crate) struct Sent<T> {
    pub(crate) request: T,
    /// When its dialogue ended; `None` while it runs.
    ended_at_ms: Option<u64>,
    /// Whether its dialogue has ended or started over.
    is_stale: bool,
}

impl<T> Sent<T> {
    /// Whether nobody waits for its reply any more.
    pub(crate) const fn is_stale(&self) -> bool {
        self.is_stale
    }
}

/// The pending requests of one protocol on one line.
#[derive(Debug, Clone)]
pub(crate) struct Queue<T>(Vec<Sent<T>>);

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> Queue<T> {
    pub(crate) fn push(&mut self, request: T) {
        if self.0.len() >= MOST_PENDING {
            self.0.remove(0);
        }
        self.0.push(Sent { request, ended_at_ms: None, is_stale: false });
    }

    pub(crate) fn iter(&self) -> std::slice::Iter<'_, Sent<T>> {
        self.0.iter()
    }

    /// Takes the oldest request that a reply `fits`, and drops the earlier ones that it `overtakes`.
    pub(crate) fn settle(&mut self, fits: impl Fn(&T) -> bool, overtakes: impl Fn(&T) -> bool) -> Option<Sent<T>> {
        let at = self.0.iter().position(|sent| fits(&sent.request))?;
        let settled = self.0.remove(at);
        self.0.extract_if(..at, |sent| overtakes(&sent.request)).for_each(drop);
        Some(settled)
    }

    pub(crate) fn forget(&mut self, is_over: impl Fn(&T) -> bool) {
        self.0.retain(|sent| !is_over(&sent.request));
    }

    /// What is pending becomes stale.
    pub(crate) fn abandon(&mut self) {
        self.0.iter_mut().for_each(|sent| sent.is_stale = true);
    }

    /// No dialogue runs at `now_ms`: what is pending becomes stale, and what is too old is dropped.
    pub(crate) fn age(&mut self, now_ms: u64) {
        self.abandon();
        self.0.retain_mut(|sent| now_ms.saturating_sub(*sent.ended_at_ms.get_or_insert(now_ms)) <= REPLY_LIFETIME_MS);
        self.0.shrink_to_fit();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn queue(requests: &str) -> Queue<char> {
        let mut queue = Queue::default();
        requests.chars().for_each(|request| queue.push(request));
        queue
    }

    fn left(queue: &Queue<char>) -> String {
        queue.iter().map(|sent| sent.request).collect()
    }

    #[test]
    fn a_reply_settles_the_oldest_request_it_fits_and_those_it_overtakes() {
        let mut queue = queue("aXbab");
        assert!(queue.settle(|request| *request == 'b', char::is_ascii_lowercase).is_some());
        assert_eq!(left(&queue), "Xab");
        assert!(queue.settle(|request| *request == 'c', |_| true).is_none());
        assert_eq!(left(&queue), "Xab");
    }

    #[test]
    fn a_request_is_stale_when_its_dialogue_ends_and_forgotten_after_its_lifetime() {
        let mut queue = queue("a");
        queue.age(1_000);
        queue.push('b');
        assert_eq!(queue.iter().map(Sent::is_stale).collect::<Vec<_>>(), [true, false]);
        queue.age(1_000 + REPLY_LIFETIME_MS);
        assert_eq!(left(&queue), "ab");
        queue.age(1_001 + REPLY_LIFETIME_MS);
        assert_eq!(left(&queue), "b");
    }
}
