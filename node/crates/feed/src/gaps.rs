//! Whether a cursor can be followed in a database, and else what its reader is told (docs/guide/connect.md#gaps).

use base::clock::cluster_now;
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use reading_store::feed::{self, FeedBatches, FeedGap, FeedPosition};
use reading_store::{CLOCK_TOLERANCE_MS, DatabaseError, Session};

use crate::cursor::{Cursor, Fork};

/// A cursor cannot be followed.
#[derive(Debug)]
pub struct Gap {
    /// What to fetch instead.
    pub message: Message,
    /// The cursor to go on with.
    pub resume: String,
}

/// The batches behind `cursor`, until they have about `keys` keys.
pub(crate) async fn follow(
    session: &mut Session,
    state: &State,
    cursor: &Cursor,
    keys: usize,
) -> Result<Result<FeedBatches, Gap>, DatabaseError> {
    let marked = feed::ends_of(session, &cursor.marked_batches()).await?;
    let last = cursor.last_batch();
    let gap = match feed::batches(session, cursor.position, keys).await? {
        Ok(batches) if cursor.fits(&marked) => return Ok(Ok(batches)),
        Ok(_) => restored(session, cursor, &marked, true).await?,
        Err(FeedGap::Restored) => restored(session, cursor, &marked, false).await?,
        Err(FeedGap::Expired { from_slot, resume }) => {
            let is_verified = !marked.is_empty() && cursor.fits(&marked);
            // Of a batch that has expired, only the cluster can tell whether a restore may have taken it back.
            if !is_verified && (last.batch > resume.batch || went_back_since(state, last.at)) {
                restored(session, cursor, &marked, false).await?
            } else {
                expired(session, cursor.at(resume), from_slot).await?
            }
        }
    };
    // What was found in a database that is being restored says nothing.
    reading_store::require_checkpoint(session, state.database.checkpoint.number).await?;
    Ok(Err(gap))
}

/// For a cursor that has come to `resume` with another selector.
pub(crate) fn selector_changed(session: &Session, resume: &Cursor) -> Gap {
    let from = oldest_kept(session);
    let cursor = resume.text();
    let message = with_times(|time| coded!(error::FeedSelectorChanged { from: time(from), cursor }));
    Gap { message, resume: cursor }
}

/// When the database or the whole plant last lost what was committed before, Unix ms.
pub(crate) fn went_back_at(state: &State) -> Option<u64> {
    let rollback = state.database.rollback.as_ref().map(|rollback| rollback.until.0);
    rollback.max(state.restores.last.map(|restore| restore.at.0))
}

/// Whether what was committed at `moment` may be lost.
fn went_back_since(state: &State, moment: u64) -> bool {
    went_back_at(state).is_some_and(|until| moment <= until.saturating_add(CLOCK_TOLERANCE_MS))
}

async fn expired(session: &mut Session, mut resume: Cursor, from: u64) -> Result<Gap, DatabaseError> {
    // The reader is about to export.
    resume.mark(feed::newest(session).await?, from);
    let cursor = resume.text();
    let message = with_times(|time| coded!(error::FeedExpired { from: time(from), cursor }));
    Ok(Gap { message, resume: cursor })
}

/// For a `cursor` of whose batches the database has only those that are `marked`, and perhaps that of its position.
async fn restored(
    session: &mut Session,
    cursor: &Cursor,
    marked: &[FeedPosition],
    has_position: bool,
) -> Result<Gap, DatabaseError> {
    if session.is_read_only().await? {
        let fault = "it is a read-only replica that lacks the cursor's readings: try again, or start the primary";
        return Err(DatabaseError::Retry(session.fault(fault)));
    }
    let mut kept = cursor.clone();
    let Fork { common, from_slot } = kept.fork(marked);
    let position = match common.filter(|common| common.batch < cursor.position.batch) {
        _ if has_position => cursor.position,
        Some(common) => common,
        None => feed::end_before(session, cursor.first_batch()).await?,
    };
    let mut resume = if common.is_some() { kept.at(position) } else { Cursor::beginning_at(position) };
    resume.selection = cursor.selection;
    // An export lacks what retention has deleted, and the reader is not to delete that too.
    let from = from_slot.max(oldest_kept(session));
    resume.mark(feed::newest(session).await?, from);
    let since = position.at;
    let cursor = resume.text();
    let message = with_times(|time| coded!(error::FeedRestored { from: time(from), since: time(since), cursor }));
    Ok(Gap { message, resume: cursor })
}

/// The slot from which `mysql.retention` keeps readings.
fn oldest_kept(session: &Session) -> u64 {
    let retention = session.settings.unless_archived(session.settings.retention);
    let kept_ms = u64::try_from(retention.as_millis()).ok().filter(|kept_ms| *kept_ms > 0);
    kept_ms.map_or(0, |kept_ms| cluster_now().0.saturating_sub(kept_ms) / 1_000 * 1_000)
}

/// The text has times that `--from` takes, and the parameters have Unix ms.
fn with_times(message: impl Fn(fn(u64) -> String) -> Message) -> Message {
    let text = message(lists::reading_export::columns::utc_text).text;
    Message { text, ..message(|unix_ms| unix_ms.to_string()) }
}
