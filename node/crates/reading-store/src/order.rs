//! The column by which a list is sorted, and its pages.

use message_codes::Message;

/// Ties keep the list's usual order, and what has no value comes last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Order<By = &'static str> {
    pub by: By,
    pub is_descending: bool,
}

/// Their names in requests, each with what it sorts by. The first is the default.
pub type Columns<By = &'static str> = [(&'static str, By)];

impl<By: Copy> Order<By> {
    /// `sort` is a name, with a - before it for descending order.
    pub fn named(sort: &str, columns: &Columns<By>) -> Result<Self, Message> {
        let name = sort.strip_prefix('-');
        Ok(Self { by: billing::choice("sort", name.unwrap_or(sort), columns)?, is_descending: name.is_some() })
    }
}

impl Order {
    /// For ORDER BY. `usual` tells any two rows apart.
    pub fn sql(self, usual: &str) -> String {
        match self {
            Self { by, is_descending: true } => format!("{by} DESC, {usual}"),
            // An index can give this order.
            Self { by, .. } if usual.starts_with(by) => usual.to_owned(),
            Self { by, .. } => format!("{by} IS NULL, {by}, {usual}"),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Page {
    pub offset: u32,
    pub limit: u32,
}
