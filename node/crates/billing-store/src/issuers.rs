//! The table `issuer_entry`.

use billing::{Issuer, IssuerHistory};
use mysql_async::Row;
use prost::Message as _;
use sql::connection::{DatabaseError, OnDuplicate, Table, as_ms, cell};
use sql::row;

use crate::cells::message_cell;
use crate::store::{Author, BillingStore};

const ENTRIES: Table = Table { name: "issuer_entry", on_duplicate: OnDuplicate::Keep };

impl BillingStore {
    /// Sets `issuer`, or `removes` it.
    pub async fn add_issuer_entry(
        &mut self,
        issuer: &Issuer,
        removes: bool,
        author: &Author,
    ) -> Result<(), DatabaseError> {
        let entered_at = self.keep_new(ENTRIES.name, "entered_at").await?;
        let row = row! { removes, message: issuer.message.encode_to_vec(), author: &author.name, reason: &author.reason, entered_at };
        ENTRIES.insert(&mut self.session, vec![row]).await
    }

    pub async fn issuers(&mut self) -> Result<IssuerHistory, DatabaseError> {
        let sql = format!("SELECT {}, removes, message FROM issuer_entry ORDER BY entry_id", as_ms("entered_at"));
        let read = |row: &Row| {
            Some((
                cell(row, "entered_at_ms")?,
                Issuer::parse(&message_cell(row, "message")?).ok()?,
                cell(row, "removes")?,
            ))
        };
        self.select_if_there(&sql, Vec::new(), read).await.map(IssuerHistory)
    }
}
