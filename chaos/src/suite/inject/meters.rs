//! Faults of the meters and DTUs on one line.

use anyhow::{Context, Result, bail};

use super::Injection;
use crate::field::Field;
use crate::field::config::Fault as ReplyFault;
use crate::suite::fault::Fault;

pub async fn inject(injection: &Injection<'_>, field: &Field) -> Result<()> {
    let line = field.line(injection.step.line.as_deref().context("the step names no line")?)?;
    let sound = ReplyFault::default();
    line.disturb(Some(match injection.step.fault {
        Fault::LateReplies => ReplyFault { late_ms: injection.amount()?.try_into()?, late_every: 2, ..sound },
        Fault::DoubledReplies => ReplyFault { duplicate_every: 2, ..sound },
        Fault::GarbledReplies => ReplyFault { damaged_every: 2, garbled_every: 3, truncated_every: 5, ..sound },
        Fault::SilentLine => ReplyFault { silent: true, ..sound },
        Fault::Redial => {
            line.hang_up();
            return Ok(());
        }
        other => bail!("{other} is no fault of meters"),
    }));
    injection.last().await;
    line.disturb(None);
    Ok(())
}
