//! What becomes of a letter that the mail server has refused.
//!
//! ```text
//!   it concerns the sender ------------------------------------> all letters wait
//!   it concerns the recipient ---------------------------------> refused, or deferred
//!   unclear --> to the end of the queue --+--> three alike in a row --> all letters wait, until one is taken
//!                                         `--> others are taken, and it is refused again --> refused, or deferred
//! ```

use std::collections::BTreeSet;
use std::time::Duration;

use billing::Mailing;
use billing_store::Queued;
use smtp::{Concern, Refusal};

/// So many unclear refusals with one code, and no letter taken between them, concern the sender.
const ALIKE_MAX: usize = 3;
/// A deferred message waits twice as long each time. It counts as refused after about four days, as RFC 5321, 4.5.4.1 advises.
const DEFERRAL: [Duration; 2] = [Duration::from_secs(5 * 60), Duration::from_secs(6 * 3_600)];
const DEFERRALS_MAX: u32 = 22;

type LetterId = (Mailing, String);

/// What the sender does with a letter that the server has refused.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum LetterAction {
    Refuse,
    Defer(Duration),
    /// After the other letters.
    Retry,
    /// All letters wait, for this reason.
    Pause(String),
}

/// What is known of unclear refusals. The next leader finds it out anew: until then their letters only wait.
#[derive(Debug, Default)]
pub(crate) struct Triage {
    /// Those since the server took a letter, with their codes.
    streak: Vec<(LetterId, u16)>,
    concerns_sender: bool,
    /// Letters that were refused while the server took others.
    singled_out: BTreeSet<LetterId>,
}

impl Triage {
    pub(crate) fn accepted(&mut self) {
        self.singled_out.extend(self.streak.drain(..).map(|(letter, _)| letter));
        self.concerns_sender = false;
    }

    /// `has_sent_others`: the server has taken a letter of the same mailing.
    pub(crate) fn judge(&mut self, queued: &Queued, refusal: &Refusal, has_sent_others: bool) -> LetterAction {
        match refusal.concern {
            Concern::Sender(_) => LetterAction::Pause(refusal.answer.clone()),
            Concern::Recipient => of_one_letter(queued, refusal, has_sent_others),
            Concern::Unclear if self.concerns_sender => of_all_letters(refusal),
            Concern::Unclear => self.judge_unclear(queued, refusal, has_sent_others),
        }
    }

    fn judge_unclear(&mut self, queued: &Queued, refusal: &Refusal, has_sent_others: bool) -> LetterAction {
        let letter = (queued.mailing, queued.key.clone());
        let was_deferred = queued.deferrals > 0 && refusal.is_temporary();
        // It has come round again, so no letter is left that could tell more.
        let is_among_last = has_sent_others && self.streak.iter().any(|(earlier, _)| *earlier == letter);
        if self.singled_out.remove(&letter) || was_deferred || is_among_last {
            return of_one_letter(queued, refusal, has_sent_others);
        }
        self.streak.push((letter, refusal.code));
        if self.streak.iter().filter(|(_, code)| *code == refusal.code).count() < ALIKE_MAX {
            return LetterAction::Retry;
        }
        self.streak.clear();
        self.concerns_sender = true;
        of_all_letters(refusal)
    }
}

fn of_one_letter(queued: &Queued, refusal: &Refusal, has_sent_others: bool) -> LetterAction {
    let [shortest, longest] = DEFERRAL;
    if !refusal.is_temporary() {
        LetterAction::Refuse
    } else if queued.deferrals < DEFERRALS_MAX {
        LetterAction::Defer(longest.min(shortest * 2_u32.pow(queued.deferrals)))
    } else if has_sent_others {
        LetterAction::Refuse
    } else {
        of_all_letters(refusal)
    }
}

fn of_all_letters(refusal: &Refusal) -> LetterAction {
    LetterAction::Pause(format!(
        "{}: it refuses one message after another: ask whoever runs it why; `hearth mail list` shows which",
        refusal.answer
    ))
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    fn queued(key: usize, deferrals: u32) -> Queued {
        Queued { mailing: Mailing::Run(1), key: key.to_string(), resent: 0, deferrals, since: 0 }
    }

    fn refusal(code: u16, concern: Concern) -> Refusal {
        Refusal { recipient: None, code, answer: "no".to_owned(), concern }
    }

    /// What has become of each letter after 50 attempts: `s`ent, `r`efused, `d`eferred or `w`aiting. The server takes a letter `+`,
    /// does not know `u`, and unclearly refuses `x` and defers `t`. It refuses everything unclearly in the attempts of `outage`.
    fn fates(letters: &str, outage: std::ops::Range<usize>) -> String {
        let mut triage = Triage::default();
        let mut queue = VecDeque::from_iter(letters.chars().enumerate());
        let mut fates = vec!['w'; letters.len()];
        for attempt in 0..50 {
            let Some((key, kind)) = queue.pop_front() else { break };
            let refusal = match if outage.contains(&attempt) { 'x' } else { kind } {
                'x' => Some(refusal(554, Concern::Unclear)),
                't' => Some(refusal(451, Concern::Unclear)),
                'u' => Some(refusal(550, Concern::Recipient)),
                _ => None,
            };
            let fate = match refusal.map(|refusal| triage.judge(&queued(key, 0), &refusal, fates.contains(&'s'))) {
                None => 's',
                Some(LetterAction::Refuse) => 'r',
                Some(LetterAction::Defer(_)) => 'd',
                Some(LetterAction::Retry | LetterAction::Pause(_)) => 'w',
            };
            match fate {
                's' => triage.accepted(),
                'w' => queue.push_back((key, kind)),
                _ => {}
            }
            *fates.get_mut(key).expect("a letter") = fate;
        }
        String::from_iter(fates)
    }

    #[test]
    fn an_unclear_refusal_of_all_letters_loses_none() {
        assert_eq!(fates("++++++", 2..50), "sswwww");
        assert_eq!(fates("+", 0..50), "w");
        for end in 2..20 {
            assert_eq!(fates("++++++", 2..end), "ssssss", "{end}");
        }
    }

    #[test]
    fn a_letter_that_alone_is_refused_ends_and_holds_up_no_other() {
        assert_eq!(fates("uuuuu+", 0..0), "rrrrrs");
        assert_eq!(fates("x+xx+t+x", 0..0), "rsrrsdsr");
        assert_eq!(fates("xxxx++", 0..0), "wwwwss");
    }

    #[test]
    fn a_deferred_letter_is_retried_for_four_days_and_a_whole_mailing_never_expires() {
        let judge = |deferrals, has_sent_others| {
            Triage::default().judge(&queued(0, deferrals), &refusal(450, Concern::Recipient), has_sent_others)
        };
        let wait = |deferrals| if let LetterAction::Defer(wait) = judge(deferrals, true) { Some(wait) } else { None };
        let waits = Vec::from_iter((0..).map_while(wait));
        assert_eq!((waits.first(), waits.iter().sum::<Duration>().as_secs() / 86_400), (DEFERRAL.first(), 4));
        assert_eq!(judge(DEFERRALS_MAX, true), LetterAction::Refuse);
        assert!(matches!(judge(DEFERRALS_MAX, false), LetterAction::Pause(_)));
    }
}
