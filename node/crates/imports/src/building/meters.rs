//! The meters of a building's table: found by name or serial number, given their places, or added to be read by hand.
//!
//! Every meter needs a line. Those that are read by hand are disabled meters of a line that only listens, so nothing connects to
//! them and no reading is due.

use std::collections::{HashMap, HashSet};

use api_messages::admin as api;
use billing::Place;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Address, Dialect, MeterId};
use plant_state::registry::{Line, LineSpec, LineUpdate, Meter, MeterUpdate, PLACES, READ_BY_HAND, Registry};
use plant_state::{Entry, LogPosition, State, UnixMillis, apply};

use super::emptied::SeenMeter;
use super::rows::{Faults, Known, Row, has_meter};
use crate::fields;
use crate::plan::{Listed, Plan};

/// The name of the line of meters that are read by hand.
const HAND_LINE: &str = "by-hand";
/// A shorter number is more likely a mistake than a serial number.
const SERIAL_DIGITS_MIN: usize = 4;
/// The highest number of a secondary address.
const SERIAL_MAX: u32 = 99_999_999;

/// What a table changes in the replicated state.
#[derive(Debug, Default)]
pub struct MeterChanges {
    /// For meters that are read by hand, if there is none yet.
    pub new_line: Option<LineSpec>,
    pub updates: Vec<MeterUpdate>,
    /// The row of each update.
    pub rows: Vec<u32>,
    /// The meters that leave a place, each with its new one.
    pub moves: Vec<(String, Place)>,
}

/// What a request says of the meters of a building.
pub(super) struct Table<'a> {
    pub building: &'a Place,
    pub main_meter: &'a str,
    pub rows: &'a [Row<'a>],
    /// The day of the moves; `None`: today.
    pub from: Option<Date>,
    /// The meters that its sender has seen in it. Those that it no longer names leave the building.
    pub seen: &'a [SeenMeter],
}

impl MeterChanges {
    pub fn line_entry(&self, at: UnixMillis) -> Option<Entry> {
        let after = self.new_line.clone()?;
        Some(Entry::UpdateLines { at, lines: vec![LineUpdate { before: None, after }] })
    }

    /// The field of the request that names the meter of `row`.
    pub const fn column(row: u32) -> &'static str {
        if row == 0 { "main_meter" } else { "meter" }
    }
}

/// A meter that the table names.
struct Named<'a> {
    row: u32,
    place: &'a Place,
    text: &'a str,
    is_by_hand: bool,
}

pub(super) fn changes(table: &Table<'_>, known: &Known<'_>, faults: &mut Faults) -> MeterChanges {
    let Table { building, main_meter, rows, from, seen } = *table;
    let registry = &known.state.registry;
    let main = Named { row: 0, place: building, text: main_meter.trim(), is_by_hand: false };
    let of_flats = rows.iter().filter(|row| has_meter(row.flat)).map(|row| Named {
        row: row.number,
        place: &row.place,
        text: row.flat.meter.trim(),
        is_by_hand: row.flat.by_hand,
    });
    let named = Vec::from_iter(Some(main).filter(|main| !main.text.is_empty()).into_iter().chain(of_flats));
    let mut finder = Finder::new(building, &named, known);
    let mut places = HashMap::<String, &Place>::new();
    let mut specs = Vec::new();
    let mut moves = Vec::new();
    for meter in &named {
        let column = MeterChanges::column(meter.row);
        let Some(spec) = faults.check(meter.row, column, finder.spec(meter)) else { continue };
        if let Some(other) = places.insert(spec.name.clone(), meter.place) {
            faults.error(meter.row, column, coded!(error::FlatMeterTwice { meter: spec.name, path: other.path() }));
            continue;
        }
        if let Some(former) = former_place(registry, &spec.name, meter.place) {
            let warning = match from {
                Some(day) => coded!(error::FlatMeterMovesOn { meter: spec.name, path: former.path(), day }),
                None => coded!(error::FlatMeterMoves { meter: spec.name, path: former.path() }),
            };
            faults.warn(meter.row, column, warning);
            moves.push((meter.row, spec.name.clone(), meter.place.clone()));
        }
        specs.push((meter.row, spec));
    }
    let mut listed: HashSet<String> = places.into_keys().collect();
    let rows_with_meters: HashSet<u32> = named.iter().map(|meter| meter.row).collect();
    for SeenMeter { name, row } in seen.iter().filter(|_| faults.errors.is_empty()).collect::<Vec<_>>() {
        let Some(meter) = registry.meter_named(name).filter(|_| !listed.contains(name)) else { continue };
        match without_place(registry, meter) {
            Ok(spec) => {
                let path = registry.place_of(meter).path();
                let warning = coded!(error::FlatMeterLeaves { meter: name, path, day: from.unwrap_or(known.today) });
                faults.warn(*row, MeterChanges::column(*row), warning);
                listed.insert(name.clone());
                specs.push((*row, spec));
                moves.push((*row, name.clone(), Place::default()));
            }
            // A flat that gets another meter may have both, which a warning says.
            Err(_) if *row > 0 && rows_with_meters.contains(row) => {}
            Err(fault) => faults.error(*row, MeterChanges::column(*row), fault),
        }
    }
    if let Some(day) = from.filter(|day| *day > known.today) {
        for (row, meter, _) in &moves {
            faults.error(*row, MeterChanges::column(*row), coded!(error::FlatMeterMovesLater { meter, day }));
        }
    }
    warn_of_unlisted(rows, &listed, registry, faults);
    let moves = moves.into_iter().map(|(_, meter, place)| (meter, place)).collect();
    MeterChanges { moves, ..plan(specs, finder.new_line, known, faults) }
}

/// Returns the row of an import that takes `meter` out of its building.
fn without_place(registry: &Registry, meter: &Meter) -> Result<api::MeterSpec, Message> {
    let mut spec = registry.meter_spec(&meter.name).as_ref().map(api::MeterSpec::show).unwrap_or_default();
    let inherited = registry.line_spec(&spec.line).map(|line| Place::of(&line.labels)).unwrap_or_default();
    // It would count as the main meter of that place.
    if inherited.depth() > 0 {
        return Err(coded!(error::FlatMeterCannotLeave { meter: spec.name, line: spec.line }));
    }
    spec.labels.retain(|label, _| !PLACES.contains(&label.as_str()));
    Ok(spec)
}

/// Checks the rows as an import of meters does.
fn plan(
    specs: Vec<(u32, api::MeterSpec)>,
    new_line: Option<LineSpec>,
    known: &Known<'_>,
    faults: &mut Faults,
) -> MeterChanges {
    let mut changes = MeterChanges { new_line, ..MeterChanges::default() };
    let mut state = known.state.clone();
    if let Some(entry) = changes.line_entry(UnixMillis(u64::MAX)) {
        apply(&mut state, LogPosition::default(), &entry);
    }
    let (rows, specs): (Vec<_>, Vec<_>) = specs.into_iter().unzip();
    let row_of_table = |row: u32| rows.get((row as usize).saturating_sub(1)).copied().unwrap_or_default();
    let options = api::ImportOptions { check_zeros: true, ..api::ImportOptions::default() };
    let errors = match Plan::new(&state, &specs, &options, known.catalogue) {
        Ok(plan) => {
            for change in plan.changes() {
                changes.updates.push(MeterUpdate { before: change.before.clone(), after: change.after.clone() });
                changes.rows.push(row_of_table(change.row));
            }
            plan.faults(&state)
        }
        Err(errors) => errors,
    };
    for error in errors {
        let row = row_of_table(error.row);
        let column = if error.column == "household" { "household" } else { MeterChanges::column(row) };
        faults.errors.push(api::RowError { row, column: column.to_owned(), ..error });
    }
    changes
}

/// Where the meter is now, if `place` changes a label of that. Labels that are only added hold from the beginning.
fn former_place(registry: &Registry, name: &str, place: &Place) -> Option<Place> {
    let former = Place::of(registry.labels(registry.meter_named(name)?));
    let is_moved = former.levels().any(|(label, value)| place.label(label) != Some(value));
    is_moved.then_some(former)
}

/// Somebody who gives a flat another meter may expect the former one to leave it.
fn warn_of_unlisted(rows: &[Row<'_>], listed: &HashSet<String>, registry: &Registry, faults: &mut Faults) {
    let flats: HashMap<_, _> = rows.iter().rev().map(|row| (&row.place, row.number)).collect();
    let building = rows.first().and_then(|row| row.place.label("building"));
    let is_unlisted = |meter: &&Meter| registry.label(meter, "building") == building && !listed.contains(&meter.name);
    for meter in registry.all_meters().filter(is_unlisted) {
        let place = Place::of(registry.labels(meter));
        if let Some(row) = flats.get(&place) {
            faults.warn(*row, "meter", coded!(error::FlatMeterStays { meter: meter.name, path: place.path() }));
        }
    }
}

/// Makes the row of an import for each meter that a table names.
struct Finder<'a> {
    state: &'a State,
    /// The meters that have a serial number of the table, by [`serial_key`].
    by_serial: HashMap<String, Vec<&'a Meter>>,
    /// The line for new meters that are read by hand, if the caller has one.
    hand_line: Option<&'a Line>,
    may_add_line: bool,
    new_line: Option<LineSpec>,
    /// The addresses given to new meters of the hand line.
    new_addresses: HashSet<Address>,
    /// No lower number is free on the hand line.
    next_number: u32,
}

impl<'a> Finder<'a> {
    fn new(building: &Place, named: &[Named<'_>], known: &Known<'a>) -> Self {
        let registry = &known.state.registry;
        let serials = serials_among(named.iter().map(|meter| meter.text), registry);
        let mut by_serial: HashMap<_, Vec<_>> = serials.into_iter().map(|serial| (serial, Vec::new())).collect();
        if !by_serial.is_empty() {
            for meter in registry.all_meters() {
                if let Some(found) = serial_number(meter).and_then(|serial| by_serial.get_mut(&serial_key(&serial))) {
                    found.push(meter);
                }
            }
        }
        for (id, serial) in known.serials {
            let Some((meter, found)) = registry.meter(MeterId(*id)).zip(by_serial.get_mut(&serial_key(serial))) else {
                continue;
            };
            if !found.contains(&meter) {
                found.push(meter);
            }
        }
        Self {
            state: known.state,
            by_serial,
            hand_line: registry.lines.values().find(|line| is_hand_line(&line.spec, building)),
            may_add_line: !known.has_area,
            new_line: None,
            new_addresses: HashSet::new(),
            next_number: 1,
        }
    }

    fn spec(&mut self, named: &Named<'_>) -> Result<api::MeterSpec, Message> {
        let registry = &self.state.registry;
        let mut spec = match self.find(named.text)? {
            Some(meter) => {
                let spec = registry.meter_spec(&meter.name).as_ref().map(api::MeterSpec::show).unwrap_or_default();
                if named.is_by_hand && !registry.is_read_by_hand(meter) {
                    return Err(coded!(error::FlatMeterOnLine { meter: spec.name, line: spec.line }));
                }
                if Place::of(registry.labels(meter)) == *named.place {
                    return Ok(spec);
                }
                spec
            }
            None if named.is_by_hand => self.read_by_hand(named.text)?,
            None => return Err(coded!(error::FlatMeterUnknown { meter: named.text })),
        };
        let inherited = registry.line_spec(&spec.line).map(|line| Place::of(&line.labels)).unwrap_or_default();
        if let Some((label, value)) = inherited.levels().find(|(label, _)| named.place.label(label).is_none()) {
            return Err(coded!(error::FlatMeterInherits { meter: spec.name, label, value, line: spec.line }));
        }
        spec.labels.retain(|label, _| !PLACES.contains(&label.as_str()));
        spec.labels.extend(named.place.labels());
        Ok(spec)
    }

    fn find(&self, text: &str) -> Result<Option<&'a Meter>, Message> {
        if let Some(meter) = self.state.registry.meter_named(text) {
            return Ok(Some(meter));
        }
        match self.by_serial.get(&serial_key(text)).map(Vec::as_slice).unwrap_or_default() {
            [one, other, ..] => {
                Err(coded!(error::FlatMeterAmbiguous { one: one.name, other: other.name, meter: text }))
            }
            found => Ok(found.first().copied()),
        }
    }

    /// A new meter.
    fn read_by_hand(&mut self, name: &str) -> Result<api::MeterSpec, Message> {
        if name.is_empty() {
            return Err(coded!(error::FlatMeterUnnamed));
        }
        let line = match self.hand_line {
            Some(line) => line.spec.name.clone(),
            None if !self.may_add_line => return Err(coded!(error::HandLineMissing)),
            None if self.state.registry.line_named(HAND_LINE).is_some() => {
                return Err(coded!(error::HandLineTaken { line: HAND_LINE }));
            }
            None => self.new_line.insert(new_hand_line()?).name.clone(),
        };
        Ok(api::MeterSpec {
            name: name.to_owned(),
            dialect: Dialect::Mbus.name().to_owned(),
            address: self.free_address(name),
            disabled: true,
            identity: fields::identity(name).ok().flatten().unwrap_or_default(),
            line,
            ..api::MeterSpec::default()
        })
    }

    /// The secondary address of the serial number `name`, or else of the lowest free number.
    fn free_address(&mut self, name: &str) -> String {
        let mut address = name.parse().ok().and_then(|serial| self.address_if_free(serial));
        while address.is_none() && self.next_number <= SERIAL_MAX {
            address = self.address_if_free(self.next_number);
            self.next_number += 1;
        }
        self.new_addresses.extend(address);
        address.map(|address| address.to_string()).unwrap_or_default()
    }

    fn address_if_free(&self, number: u32) -> Option<Address> {
        let address = Address::parse(Dialect::Mbus, &format!("{number:08}FFFFFFFF")).ok()?;
        let is_registered = self.hand_line.is_some_and(|line| self.state.registry.meter_at(line.id, address).is_some());
        (!is_registered && !self.new_addresses.contains(&address)).then_some(address)
    }
}

/// Returns the texts of `request` that name no meter and may be serial numbers, without leading zeros and in capitals.
pub fn serials_to_look_up(request: &api::SetBuildingRequest, registry: &Registry) -> Vec<String> {
    let texts = request.flats.iter().map(|flat| &flat.meter).chain([&request.main_meter]);
    serials_among(texts.map(|text| text.trim()), registry)
}

fn serials_among<'t>(texts: impl Iterator<Item = &'t str>, registry: &Registry) -> Vec<String> {
    let unknown = texts.filter(|text| text.len() >= SERIAL_DIGITS_MIN && registry.meter_named(text).is_none());
    unknown.map(serial_key).collect()
}

/// Whether it is for meters that are read by hand, and is not at another place than `building`.
fn is_hand_line(line: &LineSpec, building: &Place) -> bool {
    let (label, value) = READ_BY_HAND;
    let is_marked = line.labels.get(label).is_some_and(|its| its == value);
    is_marked && Place::of(&line.labels).levels().all(|(level, name)| building.label(level) == Some(name))
}

fn new_hand_line() -> Result<LineSpec, Message> {
    let (label, value) = READ_BY_HAND;
    let labels = [(label.to_owned(), value.to_owned())].into();
    let row =
        api::LineSpec { name: HAND_LINE.to_owned(), endpoint: "push://".to_owned(), labels, ..Default::default() };
    crate::checked_line(row).map_err(Message::uncoded)
}

/// Without the zeros in front, which spreadsheets remove.
fn serial_key(text: &str) -> String {
    text.trim_start_matches('0').to_ascii_uppercase()
}

/// What it has to report, what its address says, or else how its name ends: a scan names a meter by its line and its serial number.
fn serial_number(meter: &Meter) -> Option<String> {
    match (&meter.identity, meter.address) {
        (Some(identity), _) if identity.len() == 16 => identity.get(..8).map(str::to_owned),
        (Some(identity), _) => Some(identity.clone()),
        (None, Address::MbusSecondary { id, .. } | Address::MbusEnhanced { id, .. }) => Some(format!("{id:08X}")),
        (None, Address::Cjt188(_)) => Some(meter.address.to_string()),
        (None, _) => meter.name.rsplit_once('-').map(|(_, end)| end.to_owned()).filter(|end| end.len() == 8),
    }
}
