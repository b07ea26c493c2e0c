//! What the town's places and tenants are called.
//!
//! ```text
//!   buildings   four to a station and street, two stations in the north, then two in the south
//!   homes       six to a unit, two to a floor
//! ```

pub(super) const STATION_BUILDINGS: usize = 4;
const REGION_STATIONS: usize = 2;
const UNIT_HOMES: usize = 6;
const FLOOR_HOMES: usize = 2;

const STATIONS: [&str; 10] =
    ["Harbour", "Mill", "Abbey", "Riverside", "Hillcrest", "Orchard", "Parkside", "Canal", "Foundry", "Meadow"];
const STREETS: [&str; 10] = [
    "Quay Road",
    "Weir Lane",
    "Cloister Walk",
    "Ferry Street",
    "Beacon Rise",
    "Cider Row",
    "Fountain Avenue",
    "Lock Street",
    "Anvil Way",
    "Clover Drive",
];
const TREES: [&str; 8] = ["Alder", "Birch", "Cedar", "Elm", "Hazel", "Larch", "Maple", "Rowan"];
const HOUSES: [&str; 5] = ["House", "Court", "Lodge", "Terrace", "Tower"];
const SURNAMES: [&str; 23] = [
    "Andersen",
    "Bauer",
    "Chen",
    "Dubois",
    "Eriksson",
    "Fischer",
    "García",
    "Horváth",
    "Ivanova",
    "Jensen",
    "Kowalski",
    "Li",
    "Meyer",
    "Novák",
    "Okafor",
    "Petrović",
    "Rossi",
    "Silva",
    "Tanaka",
    "Virtanen",
    "Wang",
    "Yilmaz",
    "Zhang",
];

/// The labels of a place, from the largest to the smallest.
pub(super) type Labels = Vec<(&'static str, String)>;

fn nth(names: &[&'static str], number: usize) -> &'static str {
    names.get(number % names.len()).copied().unwrap_or_default()
}

/// A name that is used up gets a number.
fn numbered(names: &[&'static str], number: usize) -> String {
    match number / names.len() {
        0 => nth(names, number).to_owned(),
        round => format!("{} {}", nth(names, number), round + 1),
    }
}

pub(super) fn station(number: usize) -> String {
    numbered(&STATIONS, number)
}

pub(super) fn building(number: usize) -> Labels {
    let station = number / STATION_BUILDINGS;
    let region = if (station / REGION_STATIONS).is_multiple_of(2) { "north" } else { "south" };
    vec![
        ("region", region.to_owned()),
        ("station", self::station(station)),
        ("community", numbered(&STREETS, station)),
        ("building", format!("{} {}", nth(&TREES, number), nth(&HOUSES, number))),
    ]
}

pub(super) fn home(number: usize) -> Labels {
    let (unit, in_unit) = (number / UNIT_HOMES + 1, number % UNIT_HOMES);
    let (floor, door) = (in_unit / FLOOR_HOMES + 1, in_unit % FLOOR_HOMES + 1);
    vec![("unit", unit.to_string()), ("household", format!("{unit}-{floor}0{door}"))]
}

pub(super) fn tenant(draw: u64) -> String {
    let initial = char::from(b'A' + (draw % 20) as u8);
    format!("{initial}. {}", nth(&SURNAMES, (draw >> 8) as usize))
}
