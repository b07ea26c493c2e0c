//! A file of households, as the requests that set them. This checks the form of the cells; the caller checks what they mean.

use std::collections::HashMap;

use protocol::api::admin::SetHouseholdRequest;
use protocol::coded;
use protocol::codes::Message;
use raft_store::state::registry::PLACES;

use super::columns::HOUSEHOLDS;
use super::{Format, Import, Options, Origin, Report, Tally, check_heading_units, units};
use crate::table::{Cell, Numbers, Row, Times, key};

const FORMAT: Format = Format {
    columns: &HOUSEHOLDS,
    values: &["account", "name", "area"],
    preview: &["place", "from", "account", "name", "area_m2"],
};
/// In place of an account, as [`key`] writes them. An empty cell leaves the account as it is.
const VACANT: [&str; 4] = ["vacant", "空置", "leer", "leerstand"];

/// In the order of the file. No two have the same place and day. `check` makes an item of a request, or says what is wrong with it.
pub fn read<T: PartialEq>(
    bytes: &[u8],
    options: &Options,
    check: &dyn Fn(&SetHouseholdRequest) -> Result<T, Message>,
) -> Import<T> {
    FORMAT.read(bytes, options, |table, report| {
        let [.., area] = &HOUSEHOLDS;
        check_heading_units(table, area, units::is_square_metres, "m2")?;
        let (days, areas) = (Times::new(table, "from"), Numbers::new(table, "area", &[]));
        let (mut items, mut known, mut empty) = (Vec::new(), HashMap::new(), Tally::NONE);
        for row in table.rows() {
            let Some(request) = request(row, &days, &areas, report) else { continue };
            let place = PLACES.map(|label| request.place.get(label).map_or("", String::as_str));
            let path = place.into_iter().filter(|level| !level.is_empty()).collect::<Vec<_>>().join(" / ");
            let values = [&request.account, &request.name, &request.area];
            let item = match check(&request) {
                _ if values == [&None; 3] => {
                    empty.add(row);
                    None
                }
                _ if path.is_empty() => report.check(row, "household", Err(coded!(file::HouseholdPlaceMissing))),
                Ok(item) => Some(item),
                Err(message) => {
                    report.check(row, message.parameter("field").unwrap_or("household"), Err(message.clone()))
                }
            };
            let Some(item) = item else { continue };
            let (first, position) =
                *known.entry(format!("{}\0{}", place.join("\0"), request.from)).or_insert((row, items.len()));
            match items.get(position) {
                Some(earlier) if *earlier == item => {}
                Some(_) => report.error(row, "from", coded!(file::HouseholdTwice { path, row: Origin::from(first) })),
                None => {
                    report.preview(|| {
                        let [account, name, area] = values.map(|value| value.clone().unwrap_or_default());
                        let is_vacant = request.account.as_deref() == Some("");
                        [
                            path,
                            request.from.clone(),
                            if is_vacant { "(vacant)".to_owned() } else { account },
                            name,
                            area,
                        ]
                    });
                    items.push(item);
                }
            }
        }
        report.note_empty_rows(empty);
        Ok(items)
    })
}

/// `None` after an error.
fn request(row: Row<'_>, days: &Times<'_>, areas: &Numbers<'_>, report: &mut Report) -> Option<SetHouseholdRequest> {
    report.check_cells(row).then_some(())?;
    let mut text = |column| report.check(row, column, row.cell(column).text());
    let (place, account, name) = (PLACES.map(&mut text), text("account"), text("name"));
    let from = report.check(row, "from", day(days, row.cell("from")));
    let area = report.check(row, "area", area(areas, row.cell("area")));
    let place = PLACES.iter().zip(place).map(|(label, text)| Some(((*label).to_owned(), text?)));
    let present = |text: String| (!text.is_empty()).then_some(text);
    Some(SetHouseholdRequest {
        place: place.filter(|label| label.as_ref().is_none_or(|(_, text)| !text.is_empty())).collect::<Option<_>>()?,
        from: from?,
        account: present(account?).map(|text| if VACANT.contains(&key(&text).as_str()) { String::new() } else { text }),
        name: present(name?),
        area: area?,
        cancel: false,
    })
}

fn day(days: &Times<'_>, cell: Cell<'_>) -> Result<String, Message> {
    let Some(moment) = days.read(cell)? else { return Ok(String::new()) };
    Ok(moment.local().ok_or_else(|| cell.no_time())?.date().to_string())
}

fn area(areas: &Numbers<'_>, cell: Cell<'_>) -> Result<Option<String>, Message> {
    match areas.read(cell)? {
        Some((_, unit)) if !unit.is_empty() && !units::is_square_metres(&unit) => {
            Err(units::unknown(&cell.displayed(), "area", "m2"))
        }
        read => Ok(read.map(|(area, _)| area.normalize().to_string())),
    }
}
