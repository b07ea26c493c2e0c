//! Pages of a list that is sorted by name.
//!
//! ```text
//!   names in order:  a b c | d e f | g h
//!                    page 1  token "c" -> page 2  token "f" -> page 3, no token
//! ```
//!
//! A token is the last name of its page: so no name is repeated or skipped, whatever is added or removed between two pages.

use std::ops::Bound;

use base::config;
use imbl::OrdMap;
use message_codes::coded;
use tonic::Status;

#[derive(Debug, Clone, Copy)]
pub struct Page<'a> {
    limit: usize,
    after: &'a str,
}

/// How many rows to answer; `asked` may be 0 for the default. More than the limit is refused, not cut.
pub fn rows(asked: u32, settings: &config::Admin) -> Result<u32, Status> {
    match asked {
        0 => Ok(settings.page_rows),
        _ if asked > settings.page_rows_max => {
            let most = settings.page_rows_max;
            Err(coded!(error::PageTooLong { limit: asked, most }).invalid_argument())
        }
        _ => Ok(asked),
    }
}

impl<'a> Page<'a> {
    pub fn new(asked: u32, token: &'a str, settings: &config::Admin) -> Result<Self, Status> {
        Ok(Self { limit: rows(asked, settings)? as usize, after: token })
    }

    /// The rows of this page and the token of the next. `show` makes the row of a name, or `None` to leave it out.
    pub fn take<Id: Copy, T>(
        self,
        index: &OrdMap<String, Id>,
        show: impl FnMut(&str, Id) -> Option<T>,
    ) -> (Vec<T>, String) {
        let names = index.range::<_, str>((self.start(), Bound::Unbounded));
        self.take_from(names.map(|(name, id)| (name.as_str(), *id)), show)
    }

    /// The same of `names`, which are in order and begin at [`Self::start`].
    pub fn take_from<'n, Id, T>(
        self,
        names: impl Iterator<Item = (&'n str, Id)>,
        mut show: impl FnMut(&str, Id) -> Option<T>,
    ) -> (Vec<T>, String) {
        let mut page = Vec::new();
        let mut last = "";
        for (name, id) in names {
            let Some(row) = show(name, id) else { continue };
            if page.len() == self.limit {
                return (page, last.to_owned());
            }
            page.push(row);
            last = name;
        }
        (page, String::new())
    }

    pub const fn start(&self) -> Bound<&'a str> {
        if self.after.is_empty() { Bound::Unbounded } else { Bound::Excluded(self.after) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn index(names: &[&str]) -> OrdMap<String, usize> {
        names.iter().enumerate().map(|(n, name)| ((*name).to_owned(), n)).collect()
    }

    fn page(limit: u32, token: &str, index: &OrdMap<String, usize>) -> (Vec<String>, String) {
        let page = Page::new(limit, token, &config::Admin::default()).expect("within the limit");
        page.take(index, |name, _| Some(name.to_owned()))
    }

    #[test]
    fn pages_follow_each_other_without_gap_or_repeat() {
        let all = index(&["a", "b", "c", "d", "e"]);
        let (first, token) = page(2, "", &all);
        assert_eq!((first, token.as_str()), (vec!["a".to_owned(), "b".to_owned()], "b"));
        let (second, token) = page(2, &token, &all);
        assert_eq!((second, token.as_str()), (vec!["c".to_owned(), "d".to_owned()], "d"));
        assert_eq!(page(2, &token, &all), (vec!["e".to_owned()], String::new()));
    }

    #[test]
    fn a_full_last_page_has_no_next_token() {
        let (rows, token) = page(2, "", &index(&["a", "b"]));
        assert_eq!((rows.len(), token.as_str()), (2, ""));
    }

    #[test]
    fn a_name_removed_between_pages_is_not_missed_by_the_next() {
        let (rows, _) = page(2, "b", &index(&["a", "c", "d"]));
        assert_eq!(rows, ["c", "d"]);
    }

    #[test]
    fn names_that_are_left_out_do_not_count_as_rows() {
        let all = index(&["a", "x", "b", "y", "c"]);
        let page = Page::new(2, "", &config::Admin::default()).expect("within the limit");
        let (rows, token) = page.take(&all, |name, _| "abc".contains(name).then(|| name.to_owned()));
        assert_eq!((rows, token.as_str()), (vec!["a".to_owned(), "b".to_owned()], "b"));
    }

    #[test]
    fn more_rows_than_the_limit_are_refused_with_the_limit() {
        let refused = rows(10_001, &config::Admin::default()).expect_err("over the limit");
        assert!(refused.message().contains("10001") && refused.message().contains("over 10000"));
        assert_eq!(rows(0, &config::Admin::default()).expect("the default"), 100);
    }
}
