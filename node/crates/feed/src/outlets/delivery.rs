//! What an outlet hands to its receiver at once.

use api_messages::admin::ExportRow;
use message_codes::Parameters;
use prost::Message as _;
use serde::Serialize;

use crate::{Gap, Page};

/// As JSON it is the body of a webhook.
#[derive(Debug, Serialize)]
pub(super) struct Delivery<'a> {
    pub cluster: &'a str,
    pub outlet: &'a str,
    pub at: u64,
    pub readings: &'a [ExportRow],
    pub deleted: u32,
    pub gap: Option<GapNotice<'a>>,
    /// The outlet's cursor before and after it.
    #[serde(skip)]
    pub from: &'a str,
    pub cursor: &'a str,
}

/// The error that a reader of the feed would get.
#[derive(Debug, Serialize)]
pub(super) struct GapNotice<'a> {
    code: &'a str,
    error: &'a str,
    parameters: &'a Parameters,
}

impl<'a> Delivery<'a> {
    pub(super) fn with_page(self, page: &'a Page) -> Self {
        Self { at: page.at, readings: &page.rows, deleted: page.deleted, cursor: &page.cursor, ..self }
    }

    pub(super) fn with_gap(self, gap: &'a Gap) -> Self {
        let notice =
            GapNotice { code: &gap.message.code, error: &gap.message.text, parameters: &gap.message.parameters };
        Self { gap: Some(notice), cursor: &gap.resume, ..self }
    }

    /// The same for another attempt with the same content, and only for that: a receiver may drop an id that it has seen.
    pub(super) fn id(&self) -> String {
        let gap = self.gap.as_ref().map_or("", |gap| gap.error);
        let mut content =
            format!("{} {} {} {} {gap}\n", self.cluster, self.outlet, self.from, self.deleted).into_bytes();
        for row in self.readings {
            content.extend(row.encode_length_delimited_to_vec());
        }
        security::webhook::message_id(&content)
    }

    /// For a receiver that gets the readings by themselves: all else as JSON, if something is missing.
    pub(super) fn notice(&self) -> Option<String> {
        let has_news = self.gap.is_some() || self.deleted > 0;
        let notice = serde_json::json!({
            "cluster": self.cluster, "outlet": self.outlet, "at": self.at, "deleted": self.deleted, "gap": self.gap,
        });
        has_news.then(|| notice.to_string())
    }
}
