//! Hearth's views. A dump that is loaded without the right to name another definer leaves them missing, or as placeholders.

use super::lock::count;
use super::{MIGRATIONS, statements};
use crate::connection::{DatabaseError, Session};

/// The view that a statement creates.
pub fn created_view(statement: &str) -> Option<&str> {
    statement.strip_prefix("CREATE OR REPLACE VIEW ")?.split_whitespace().next()
}

/// Each with its last statement, in the order in which they were first made: a view may read an earlier one.
fn views() -> Vec<(String, String)> {
    let mut views: Vec<(String, String)> = Vec::new();
    for statement in MIGRATIONS.iter().flat_map(|(_, _, text)| statements(text)) {
        let Some(name) = created_view(&statement).map(str::to_owned) else { continue };
        match views.iter_mut().find(|(earlier, _)| *earlier == name) {
            Some((_, earlier)) => *earlier = statement,
            None => views.push((name, statement)),
        }
    }
    views
}

/// Whether all are there, and read a table. One whose definition this user may not see counts as sound.
pub async fn has_views(session: &mut Session) -> Result<bool, DatabaseError> {
    let names: Vec<_> = views().into_iter().map(|(name, _)| name).collect();
    let sql = format!(
        "SELECT COUNT(*) FROM information_schema.views WHERE table_schema = DATABASE() AND table_name IN ('{}') \
         AND (view_definition = '' OR view_definition LIKE '% from %')",
        names.join("', '")
    );
    Ok(count(&session.query_text(sql).await?) == Some(names.len() as u64))
}

pub async fn make_views(session: &mut Session) -> Result<(), DatabaseError> {
    for (_, statement) in views() {
        session.execute_slow(&statement).await?;
    }
    Ok(())
}
