//! Problems of tokens: those of programs that end, and join tokens that last.

use api_messages::admin::Problem;
use message_codes::coded;
use message_codes::{counted, escaped};
use plant_state::UnixMillis;
use plant_state::access::{JoinToken, Token};

use super::access::day_of;
use super::{critical, warning};
use crate::ClusterView;

const DAY_MS: u64 = 24 * 3600 * 1000;
/// The end of a token is announced this long before, or in the last quarter of a shorter life.
const NOTICE_MS: u64 = 30 * DAY_MS;
/// A token with a shorter life is meant to end.
const LASTING_MS: u64 = 7 * DAY_MS;
/// No installation of a node takes longer.
const JOIN_LASTING_MS: u64 = 30 * DAY_MS;

pub(super) fn find(view: &ClusterView<'_>) -> Vec<Problem> {
    if view.has_area {
        return Vec::new();
    }
    let access = &view.applied.state.access;
    let ending = access.tokens.iter().filter_map(|(id, token)| ending(*id, token, view.now));
    let lasting = access.join_tokens.iter().filter_map(|(id, token)| lasting(*id, token, view.now));
    ending.chain(lasting).collect()
}

fn ending(id: u64, known: &Token, now: UnixMillis) -> Option<Problem> {
    let Token { user, name, .. } = known;
    let UnixMillis(ends_at) = known.expires_at.filter(|_| !known.is_login)?;
    let life_ms = ends_at.saturating_sub(known.created_at.0);
    if life_ms < LASTING_MS || now.plus(NOTICE_MS.min(life_ms / 4)).0 < ends_at {
        return None;
    }
    let token = format!("{id:016x}");
    let named = format!("the token \"{}\" of {user}", escaped(name));
    let remedy =
        format!("give its program a new one from `hearth token create`, then run `hearth token remove {token}`");
    Some(if now.0 < ends_at {
        let what = format!("{named} ends on {}", day_of(ends_at));
        warning(coded!(problem::TokenEnds { token, user, name, ends_at }), what, remedy)
    } else {
        let what = format!("{named} has ended on {}: its program is refused", day_of(ends_at));
        critical(coded!(problem::TokenEnded { token, user, name, ends_at }), what, remedy)
    })
}

fn lasting(id: u64, known: &JoinToken, now: UnixMillis) -> Option<Problem> {
    let nodes = known.uses_left;
    let UnixMillis(ends_at) = known.expires_at;
    if nodes == 0 || ends_at <= now.plus(JOIN_LASTING_MS).0 {
        return None;
    }
    let token = format!("{id:016x}");
    let what = format!("the join token {token} admits {} until {}", counted(nodes, "node"), day_of(ends_at));
    let remedy = format!(
        "whoever has it gets the cluster's keys: run `hearth token remove {token}`, and make one when a node is to join"
    );
    Some(warning(coded!(problem::JoinTokenLasting { token, nodes, ends_at }), what, remedy))
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn day(number: u64) -> UnixMillis {
        UnixMillis(number * DAY_MS)
    }

    /// Of a token that was made on day 0. Empty: there is no problem.
    fn code(is_login: bool, expires_at: Option<UnixMillis>, now: UnixMillis) -> String {
        let user = "erp".to_owned();
        let token = Token { hash: [0; 32], user, name: String::new(), is_login, created_at: day(0), expires_at };
        ending(1, &token, now).map(|problem| problem.code).unwrap_or_default()
    }

    #[test]
    fn the_end_of_a_program_s_token_is_announced_and_stays_a_problem_afterwards() {
        for (life, today, expected) in [
            (365, 334, ""),
            (365, 335, "token-ends"),
            (365, 365, "token-ended"),
            (8, 5, ""),
            (8, 6, "token-ends"),
            (1, 1, ""),
        ] {
            assert_eq!(code(false, Some(day(life)), day(today)), expected, "day {today} of {life}");
        }
        assert_eq!(code(true, Some(day(365)), day(364)), "");
        assert_eq!(code(false, None, day(9_999)), "");
    }

    #[test]
    fn a_join_token_is_a_problem_while_it_admits_nodes_for_months() {
        for (uses_left, end, is_problem) in [(997, 3_650, true), (0, 3_650, false), (997, 1, false)] {
            let token = JoinToken {
                hash: [0; 32],
                made_by: String::new(),
                uses_left,
                created_at: day(0),
                expires_at: day(end),
            };
            assert_eq!(lasting(1, &token, day(0)).is_some(), is_problem);
        }
    }
}
