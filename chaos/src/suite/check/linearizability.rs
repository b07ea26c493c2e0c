//! Linearizability of the registers, and idempotency keys.
//!
//! No value is written twice, so each read names its write, and no search is needed (Gibbons and Korach, "Testing shared
//! memories", 1997). A write and its reads form a cluster. If one of them returns before another is called, the register must
//! hold the value for all the time between. No other cluster fits into that time.

use std::collections::{BTreeMap, BTreeSet};

use super::{Evidence, Findings};
use crate::suite::history::{Ms, RegisterCall, Span};

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    findings.checked = history.registers.len();
    let registers: BTreeSet<_> = history.registers.iter().map(|call| &call.register).collect();
    let mut bounds: Vec<_> = [Ms::MIN, Ms::MAX].into_iter().chain(history.reversions()).collect();
    bounds.sort_unstable();
    for (register, (from, to)) in
        registers.iter().flat_map(|register| bounds.iter().zip(bounds.iter().skip(1)).map(move |era| (register, era)))
    {
        let calls = history.registers.iter().filter(|call| call.register == **register);
        for (at, conflict) in conflicts(&of_era(calls, *from, *to), &|moment| evidence.time(moment)) {
            findings.violation(at, format!("register {register}: {conflict}"));
        }
    }
    restores_keep_their_backups(evidence, findings);
    for call in history.commands.iter().filter(|call| !history.reversions().any(|at| call.span.has(at))) {
        let stored = history.command_rows.iter().filter(|(_, key)| *key == call.key).map(|(id, _)| id);
        let ids: BTreeSet<_> = call.ids.iter().chain(stored).collect();
        findings.expect(ids.len() <= 1 + call.others_in_batch, call.span.from, || {
            format!("the key {} was queued as the commands {ids:?}", call.key)
        });
    }
}

/// No read after a restore has a value that was overwritten before the backup began.
fn restores_keep_their_backups(evidence: &Evidence, findings: &mut Findings) {
    let calls = &evidence.history.registers;
    let answered = |call: &RegisterCall| call.returned.filter(|_| call.is_write).map(|at| Span::new(call.called, at));
    let written = calls.iter().filter_map(|call| Some((call.value, answered(call)?.to)));
    let written: BTreeMap<_, _> = written.chain([(0, Ms::MIN)]).collect();
    for restored in evidence.history.reversions() {
        let is_saved =
            |call: &&RegisterCall| answered(call).is_some_and(|it| it.to < restored && !evidence.may_be_reverted(it));
        let newest: BTreeMap<_, _> = calls.iter().filter(is_saved).map(|write| (&write.register, write)).collect();
        for read in calls.iter().filter(|call| !call.is_write && call.called > restored) {
            if let Some((saved, written)) = newest.get(&read.register).zip(written.get(&read.value))
                && *written < saved.called
            {
                let text =
                    format!("register {}: {} is back, and the backup had {}", read.register, read.value, saved.value);
                findings.violation(read.called, text);
            }
        }
    }
}

/// The calls between two restores. After one, the register may hold any earlier value.
fn of_era<'a>(calls: impl Iterator<Item = &'a RegisterCall>, from: Ms, to: Ms) -> Vec<RegisterCall> {
    let initial = RegisterCall {
        register: String::new(),
        node: String::new(),
        is_write: true,
        value: 0,
        called: -1,
        returned: Some(-1),
    };
    let mut era = vec![initial];
    for call in calls.filter(|call| call.called < to && (call.is_write || call.called >= from)) {
        let is_within = call.called >= from && call.returned.is_some_and(|returned| returned <= to);
        if is_within || call.is_write {
            era.push(RegisterCall { returned: call.returned.filter(|_| is_within), ..call.clone() });
        }
    }
    era
}

/// A write and the reads of its value.
struct Cluster<'a> {
    write: &'a RegisterCall,
    first_return: Ms,
    last_called: &'a RegisterCall,
}

fn conflicts(calls: &[RegisterCall], time: &dyn Fn(Ms) -> String) -> Vec<(Ms, String)> {
    let returned = |call: &RegisterCall| call.returned.unwrap_or(Ms::MAX);
    let writes = calls.iter().filter(|call| call.is_write);
    let mut clusters: BTreeMap<_, _> = writes
        .map(|write| (write.value, Cluster { write, first_return: returned(write), last_called: write }))
        .collect();
    let mut found = Vec::new();
    for read in calls.iter().filter(|call| !call.is_write) {
        let Some(cluster) = clusters.get_mut(&read.value).filter(|cluster| cluster.write.called <= returned(read))
        else {
            found.push((read.called, format!("{} answered {}, which nobody had written", read.node, read.value)));
            continue;
        };
        cluster.first_return = cluster.first_return.min(returned(read));
        if read.called > cluster.last_called.called {
            cluster.last_called = read;
        }
    }
    // Each of two clusters has a call that precedes a call of the other: neither can come first.
    let precedes = |one: &Cluster, other: &Cluster| one.first_return < other.last_called.called;
    for held in clusters.values().filter(|cluster| precedes(cluster, cluster)) {
        // The initial value 0 replaces nothing: a conflict with it is reported where it is the held value.
        let mut others = clusters.values().filter(|other| ![0, held.write.value].contains(&other.write.value));
        if let Some(other) = others.find(|other| precedes(held, other) && precedes(other, held)) {
            let (read, newer) = (held.last_called, other.write.value);
            let (begun, seen) = (time(other.last_called.called), time(other.first_return));
            let text = format!(
                "{} answered {}, which the register had held before {begun}; {newer} had replaced it, and was seen by {seen}",
                read.node, read.value
            );
            found.push((read.called, text));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    /// Tries every order.
    fn has_linearization(calls: &[RegisterCall], value: u32) -> bool {
        calls.iter().all(|call| call.returned.is_none())
            || calls.iter().any(|next| {
                let may_be_next =
                    calls.iter().all(|other| other.returned.is_none_or(|returned| returned >= next.called));
                let rest: Vec<_> = calls.iter().filter(|call| !std::ptr::eq(*call, next)).cloned().collect();
                may_be_next && (next.is_write || next.value == value) && has_linearization(&rest, next.value)
            })
    }

    #[test]
    fn an_initial_value_that_comes_back_is_named_as_the_stale_one() {
        let call = |is_write, value, called| RegisterCall {
            register: String::new(),
            node: "node-1".to_owned(),
            is_write,
            value,
            called,
            returned: Some(called + 1),
        };
        let calls = [call(true, 3, 10), call(false, 3, 20), call(false, 0, 30)];
        let found = conflicts(&of_era(calls.iter(), Ms::MIN, Ms::MAX), &|moment| moment.to_string());
        let text = "node-1 answered 0, which the register had held before 20; 3 had replaced it, and was seen by 11";
        assert_eq!(found, [(30, text.to_owned())]);
    }

    #[test]
    fn the_verdict_is_that_of_a_search_through_all_orders() {
        let (mut random, mut verdicts) = (Random::new(1), [0, 0]);
        for _ in 0..20_000 {
            let mut below = |end: u64| (random.number() % end) as u32;
            let mut call = |value: Option<u32>| {
                let (called, is_write) = (Ms::from(below(20)), value.is_some());
                let returned = (!is_write || below(4) > 0).then(|| called + Ms::from(below(12)));
                RegisterCall {
                    register: String::new(),
                    node: String::new(),
                    is_write,
                    value: value.unwrap_or_else(|| below(4)),
                    called,
                    returned,
                }
            };
            let calls = [Some(1), Some(2), Some(3), None, None, None].map(&mut call);
            let is_linearizable = conflicts(&of_era(calls.iter(), Ms::MIN, Ms::MAX), &|_| String::new()).is_empty();
            assert_eq!(is_linearizable, has_linearization(&calls, 0), "{calls:#?}");
            verdicts.iter_mut().skip(usize::from(is_linearizable)).take(1).for_each(|count| *count += 1);
        }
        assert!(verdicts.iter().all(|count| *count > 1_000), "{verdicts:?}");
    }
}
