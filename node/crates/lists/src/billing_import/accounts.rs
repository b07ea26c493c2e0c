//! A file of where accounts are reached. An empty cell leaves what is stored.

use std::collections::{BTreeMap, HashMap};

use api_messages::admin::SetAccountRequest;
use billing::Account;
use message_codes::Message;
use message_codes::coded;

use super::columns::ACCOUNTS;
use super::harmless::Subject;
use super::{Format, Import, Options, Origin, Report, Tally};
use crate::table::{Row, Table, key};

const FORMAT: Format = Format {
    columns: &ACCOUNTS,
    values: &["email", "address", "street", "language"],
    preview: &["account", "email", "address", "language"],
    further: &[],
    subject: |_| Some(Subject::Named),
};
/// The columns of each line of an address.
const LINES: [&[&str]; 5] =
    [&["address"], &["address_2"], &["street", "house_number"], &["postcode", "city"], &["country"]];
/// The other words for each language, as [`key`] writes them.
const LANGUAGES: [(&str, &[&str]); 3] = [
    ("en", &["english", "englisch", "英语", "英文"]),
    ("zh", &["chinese", "chinesisch", "中文", "汉语", "zhcn"]),
    ("de", &["german", "deutsch", "德语", "dede"]),
];

/// What is stored of these accounts, as far as the caller may change them.
pub type Lookup<'a> = &'a dyn Fn(&[&str]) -> BTreeMap<String, Account>;

/// The accounts that the rows of a table name.
pub(super) fn named(table: &Table, lookup: Lookup<'_>) -> Result<BTreeMap<String, Account>, Message> {
    if !table.columns.contains(&"account") {
        return Err(coded!(file::ValueColumnMissing { columns: "account", headings: table.all_headings() }));
    }
    let numbers: std::collections::BTreeSet<String> =
        table.rows().filter_map(|row| row.cell("account").text().ok()).collect();
    Ok(lookup(&Vec::from_iter(numbers.iter().map(String::as_str))))
}

/// `None` after an error.
pub(super) fn of_row<'a>(
    row: Row<'_>,
    accounts: &'a BTreeMap<String, Account>,
    report: &mut Report,
) -> Option<&'a Account> {
    let find = |account: String| match accounts.get(&account) {
        None if account.is_empty() => Err(coded!(file::CellMissing)),
        found => found.ok_or_else(|| coded!(error::AccountMissing { account })),
    };
    report.check(row, "account", row.cell("account").text().and_then(find))
}

/// No two have the same account.
pub fn read(bytes: &[u8], options: &Options, lookup: Lookup<'_>) -> Import<SetAccountRequest> {
    FORMAT.read(bytes, options, |table, report| {
        let (accounts, mut requests, mut known, mut empty) =
            (named(table, lookup)?, Vec::new(), HashMap::new(), Tally::NONE);
        for row in table.rows() {
            let Some(request) = request(row, report) else { continue };
            if [&request.address, &request.email, &request.language] == [&None; 3] {
                empty.add(row);
                continue;
            }
            let Some(account) = of_row(row, &accounts, report) else { continue };
            let request = SetAccountRequest { account: account.number.clone(), ..request };
            let (first, position) = *known.entry(&account.number).or_insert((row, requests.len()));
            match (account.contact.changed(&request), requests.get(position)) {
                (Err(message), _) => report.error(row, message.parameter("field").unwrap_or("email"), message.clone()),
                (Ok(_), Some(earlier)) if *earlier == request => {}
                (Ok(_), Some(_)) => {
                    report.error(
                        row,
                        "account",
                        coded!(file::AccountTwice { account: account.number, row: Origin::from(first) }),
                    );
                }
                (Ok(_), None) => requests.push(request),
            }
        }
        report.note_empty_rows(empty);
        describe(&requests, report);
        Ok(requests)
    })
}

/// Without its account. `None` after an error.
fn request(row: Row<'_>, report: &mut Report) -> Option<SetAccountRequest> {
    report.check_cells(row).then_some(())?;
    let mut text = |column: &str| report.check(row, column, row.cell(column).text());
    let (email, language) = (text("email"), text("language"));
    let mut line = |columns: &[&str]| {
        Some(
            Vec::from_iter(columns.iter().map(|column| text(column)))
                .into_iter()
                .collect::<Option<Vec<_>>>()?
                .join(" "),
        )
    };
    let lines: Option<Vec<String>> = LINES.map(&mut line).into_iter().collect();
    let lines = lines?;
    let address = Vec::from_iter(lines.iter().map(|line| line.trim()).filter(|line| !line.is_empty())).join("\n");
    let language = language.map(|text| {
        LANGUAGES
            .iter()
            .find(|(_, words)| words.contains(&key(&text).as_str()))
            .map_or(text, |(code, _)| (*code).to_owned())
    });
    let present = |text: String| (!text.is_empty()).then_some(text);
    Some(SetAccountRequest {
        same_person: false,
        account: String::new(),
        address: present(address),
        email: present(email?),
        language: present(language?),
    })
}

fn describe(requests: &[SetAccountRequest], report: &mut Report) {
    for SetAccountRequest { account, address, email, language, .. } in requests {
        let address = || address.as_ref().map(|lines| lines.replace('\n', " | "));
        report.preview(|| {
            [Some(account.clone()), email.clone(), address(), language.clone()].map(Option::unwrap_or_default)
        });
    }
    let emails = requests.iter().filter(|request| request.email.is_some()).count();
    let addresses = requests.iter().filter(|request| request.address.is_some()).count();
    report.range(coded!(file::RangeOfAccounts { accounts: requests.len(), emails, addresses }));
}
