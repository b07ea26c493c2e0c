//! Rows, statements and edits as tables for people.

use api_messages::admin as api;
use client::output::table_of;
use client::time::Zone;
pub use lists::bill_report::remarks;

/// A table without those columns of `optional` that are empty in every row.
pub fn sparse_table<const N: usize>(
    header: [&str; N],
    right: &[&str],
    optional: &[&str],
    rows: impl IntoIterator<Item = [String; N]>,
) -> String {
    let rows: Vec<_> = rows.into_iter().collect();
    let has_text = |column: usize| rows.iter().any(|row| row.get(column).is_some_and(|cell| !cell.is_empty()));
    let shown = header.iter().enumerate().map(|(column, name)| !optional.contains(name) || has_text(column));
    let shown: Vec<_> = shown.collect();
    let kept = |cells: [String; N]| -> Vec<String> {
        cells.into_iter().zip(&shown).filter_map(|(cell, is_shown)| is_shown.then_some(cell)).collect()
    };
    table_of(&kept(header.map(str::to_owned)), right, rows.iter().cloned().map(kept))
}

pub fn or_dash(text: &str) -> String {
    if text.is_empty() { "-".to_owned() } else { text.to_owned() }
}

/// `12.50 EUR`; empty without a number.
pub fn with_unit(number: &str, unit: &str) -> String {
    if number.is_empty() { String::new() } else { format!("{number} {unit}").trim_end().to_owned() }
}

/// Says on stderr which stored values an entry has replaced.
pub fn print_replaced(changes: &[api::TariffChange]) {
    for api::TariffChange { field, before, now } in changes {
        let [before, now] = [before, now].map(|value| if value.is_empty() { "none" } else { value });
        eprintln!("replaces {before} by {now} ({field})");
    }
}

/// A difference, with its sign also where it is positive.
pub fn signed(number: &str) -> String {
    let is_positive = !number.starts_with('-') && number.contains(|digit| ('1'..='9').contains(&digit));
    if is_positive { format!("+{number}") } else { number.to_owned() }
}

/// To the minute; empty for 0, which stands for no time.
pub fn minute(at: u64, zone: &Zone) -> String {
    if at == 0 { String::new() } else { zone.local_text(at).chars().take(16).collect() }
}

pub fn rows_table(rows: &[api::RunRow]) -> String {
    let header = ["PLACE", "ACCOUNT", "METER", "OF", "PART", "FROM", "TO", "USED", "BEFORE", "STATUS", "REMARK"];
    let cells = |run_row: &api::RunRow| {
        let row = run_row.row.clone().unwrap_or_default();
        let used = or_dash(&with_unit(&row.used_in_unit, &row.unit));
        let before = run_row.changed.then(|| or_dash(&with_unit(&run_row.previous_used_in_unit, &row.unit)));
        let (part, before, remark) = (row.part.to_string(), before.unwrap_or_default(), remarks(&row.remarks));
        [row.path, row.account, row.meter, row.counter, part, row.from, row.to, used, before, row.status, remark]
    };
    sparse_table(header, &["PART", "USED", "BEFORE"], &["PLACE", "ACCOUNT", "BEFORE"], rows.iter().map(cells))
}

pub fn statements_table(statements: &[api::Statement], is_wide: bool) -> String {
    let numbers = ["HEAT (kWh)", "COOLING (kWh)", "AMOUNT", "BALANCE", "HEAT DIFFERENCE", "DIFFERENCE", "TO PAY"];
    let [heat, cooling, amount, balance, heat_difference, difference, to_pay] = numbers;
    let header = [
        "PLACE",
        "ACCOUNT",
        "NAME",
        "FROM",
        "TO",
        heat,
        cooling,
        amount,
        balance,
        heat_difference,
        difference,
        to_pay,
        "STATUS",
        "PROBLEM",
        "KEY",
        "NUMBER",
    ];
    let cells = |statement: &api::Statement| {
        let api::Statement { path, account, name, from, to, heat_kwh, status, currency, key, .. } = statement.clone();
        let cooling = Some(statement.cooling_kwh.clone()).filter(|kwh| kwh != "0").unwrap_or_default();
        let if_changed = |number: &str| if statement.changed { signed(number) } else { String::new() };
        let heat_difference = if_changed(&statement.heat_difference_kwh);
        let difference = with_unit(&if_changed(&statement.difference), &currency);
        let has_other_balance = statement.balance_difference != statement.difference;
        let to_pay = if has_other_balance { if_changed(&statement.balance_difference) } else { String::new() };
        let (amount, problem) = (with_unit(&statement.amount, &currency), remarks(&statement.problems));
        let balance = with_unit(if statement.balance == statement.amount { "" } else { &statement.balance }, &currency);
        let [key, number] = if is_wide { [key, statement.number.clone()] } else { Default::default() };
        [
            path,
            account,
            name,
            from,
            to,
            heat_kwh,
            cooling,
            amount,
            balance,
            heat_difference,
            difference,
            with_unit(&to_pay, &currency),
            status,
            problem,
            key,
            number,
        ]
    };
    let optional = ["NAME", cooling, amount, balance, heat_difference, difference, to_pay, "PROBLEM", "KEY", "NUMBER"];
    sparse_table(header, &numbers, &optional, statements.iter().map(cells))
}

pub fn balances_table(balances: &[api::Balance]) -> String {
    let numbers @ [metered, billed, losses, vacant, not_billed] =
        ["METERED (kWh)", "BILLED", "LOSSES", "VACANT", "NOT BILLED"];
    let cells = |balance: &api::Balance| {
        let api::Balance { counter, metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh, .. } =
            balance.clone();
        let meters = balance.not_billed_meters.join(", ");
        [or_dash(&balance.path), counter, metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh, meters]
    };
    let header = ["PLACE", "OF", metered, billed, losses, vacant, not_billed, "METERS NOT BILLED"];
    sparse_table(header, &numbers, &["METERS NOT BILLED"], balances.iter().map(cells))
}

pub fn what(edit: &api::Edit) -> &str {
    edit.what.as_ref().map_or(&edit.kind, |what| &what.text)
}

pub fn edits_table(edits: &[api::Edit], zone: &Zone) -> String {
    let cells = |edit: &api::Edit| {
        let withdrawn = match edit.withdrawn_at {
            0 => String::new(),
            at => format!("{} by {}: {}", minute(at, zone), edit.withdrawn_by, edit.withdrawn_reason),
        };
        let (id, entered) = (edit.id.to_string(), minute(edit.entered_at, zone));
        [id, entered, edit.author.clone(), what(edit).to_owned(), edit.reason.clone(), withdrawn]
    };
    let header = ["EDIT", "ENTERED", "BY", "WHAT", "REASON", "WITHDRAWN"];
    sparse_table(header, &["EDIT"], &["WITHDRAWN"], edits.iter().map(cells))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_has_a_sign_unless_it_is_zero() {
        assert_eq!(["96.00", "-0.5", "0.00", ""].map(signed), ["+96.00", "-0.5", "0.00", ""]);
    }

    #[test]
    fn the_columns_of_a_correction_appear_only_where_something_changed() {
        let text = |text: &str| text.to_owned();
        let mut statement = api::Statement {
            amount: text("480.00"),
            currency: text("EUR"),
            difference: text("96.00"),
            balance_difference: text("114.24"),
            ..Default::default()
        };
        let table = statements_table(std::slice::from_ref(&statement), false);
        assert!(table.contains("480.00 EUR") && !table.contains("DIFFERENCE"), "{table}");
        statement.changed = true;
        let table = statements_table(&[statement], false);
        assert!(table.contains("DIFFERENCE") && table.contains("+96.00 EUR"), "{table}");
        assert!(table.contains("TO PAY") && table.contains("+114.24 EUR"), "{table}");
    }
}
