//! Asks one node, or for `--follow` whichever node answers.

use std::time::Duration;

use client::contexts::Login;
use client::failure::Failure;
use client::session::Session;

const RETRY_EVERY: Duration = Duration::from_secs(1);

pub(super) struct Nodes {
    login: Login,
    session: Option<Session>,
    waits: bool,
}

impl Nodes {
    pub(super) const fn new(login: Login, waits: bool) -> Self {
        Self { login, session: None, waits }
    }

    /// Returns the answer to `question`. If it `waits`, it asks the nodes in turn for as long as they are unavailable.
    pub(super) async fn ask<T>(
        &mut self,
        question: impl AsyncFn(&Session) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let mut has_warned = false;
        loop {
            let why = match self.ask_once(&question).await {
                Err(Failure::Unreachable(why)) if self.waits => why,
                Ok(answer) if has_warned => {
                    eprintln!("hearth: the feed continues");
                    return Ok(answer);
                }
                answer => return answer,
            };
            if !std::mem::replace(&mut has_warned, true) {
                eprintln!("hearth: warning: {why}: trying again");
            }
            // A node may answer, and yet not reach the database.
            let first = self.login.at.len().min(1);
            self.login.at.rotate_left(first);
            tokio::time::sleep(RETRY_EVERY).await;
        }
    }

    async fn ask_once<T>(&mut self, question: &impl AsyncFn(&Session) -> Result<T, Failure>) -> Result<T, Failure> {
        let session = match self.session.take() {
            Some(session) => session,
            None => Session::open(&self.login).await?,
        };
        let answer = question(&session).await?;
        self.session = Some(session);
        Ok(answer)
    }
}
