//! Mail that does not reach the residents (docs/guide/delivery.md).

use api_messages::admin::database_status::State as Database;
use api_messages::admin::{Problem, StatusReply};
use api_messages::peer::{LeaderViewReply, MailFailure};
use message_codes::coded;
use message_codes::counted;

use super::warning;
use crate::ClusterView;

/// None while the database is away: that is the cause, and a problem of its own.
pub fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let has_database = reply.database.as_ref().is_some_and(|database| database.state() == Database::Ok);
    let Some(leader_view) = view.leader_view.filter(|_| has_database) else { return Vec::new() };
    let limit = view.config.alarms.failing_after.as_millis();
    let has_lasted = |failure: &&MailFailure| u128::from(view.now.0.saturating_sub(failure.since)) >= limit;
    let outbox = leader_view.outbox_failure.as_ref().filter(has_lasted).map(|MailFailure { error, .. }| {
        warning(
            coded!(problem::MailNotSent { error }),
            format!("mail to residents is not sent: {error}"),
            "remove that cause, or change [mail] with `hearth config set`; the messages stay in the outbox, and are retried",
        )
    });
    let information =
        leader_view.information_failure.as_ref().filter(has_lasted).map(|MailFailure { error, .. }| {
            warning(
                coded!(problem::InformationOverdue { error }),
                format!("the residents' information of the last month is overdue: {error}"),
                "remove that cause; it is retried",
            )
        });
    outbox.into_iter().chain(information).chain(several_holders(leader_view)).collect()
}

/// It has no names: an alarm outlasts the erasure of an account.
fn several_holders(leader_view: &LeaderViewReply) -> Option<Problem> {
    let count = leader_view.mixed_account_count;
    let accounts = leader_view.mixed_accounts.join(", ");
    (count > 0).then(|| {
        warning(
            coded!(problem::AccountsWithSeveralHolders { count, accounts }),
            format!("mail and links are held for {} with several holders: {accounts}", counted(count, "account")),
            "see `hearth account list --several-holders`: give each holder an own account and correct the runs that billed them, or \
             run `hearth account set ACCOUNT --same-person`",
        )
    })
}

#[cfg(test)]
mod tests {
    use plant_state::State;

    use super::*;
    use crate::testing::{NOW, leader_view, status_of};

    #[test]
    fn a_failure_is_a_problem_after_three_minutes_unless_the_database_is_away() {
        let found = |seconds: u64, database: Database| {
            let failure = Some(MailFailure { error: "no route".to_owned(), since: NOW.0 - seconds * 1_000 });
            let mut view =
                LeaderViewReply { outbox_failure: failure.clone(), information_failure: failure, ..leader_view() };
            view.database.get_or_insert_default().set_state(database);
            let problems = status_of(State::default(), Some(&view), Some(1)).problems.into_iter();
            Vec::from_iter(problems.filter(|problem| problem.what.ends_with("no route")).map(|problem| problem.code))
        };
        assert_eq!(found(180, Database::Ok), ["mail-not-sent", "information-overdue"]);
        assert_eq!([found(179, Database::Ok).len(), found(180, Database::Stalled).len()], [0, 0]);
    }
}
