//! Puts what is known of a home into sentences, the likeliest cause of a cold home first.

use api_messages::admin as api;
use base::timetable::{Zone, is_heated};
use billing::Days;
use heat::Kind;
use heat::now::{Tally, Values};
use jiff::civil::Date;
use message_codes::coded;
use message_codes::{Message, verdict};
use plant_state::alarms::{Severity, Trouble};
use plant_state::plant::calendar::Calendar;

use super::building::{Building, Device};
use super::place_name::level_and_name;
use super::supply::{Supply, coldness_by_rule};
use super::valves::{Order, Position, opening_after, position};
use crate::now::alarms::OpenAlarms;
use crate::now::reply;
use crate::now::units::{cubic_metres, kilowatts};

/// Less is no heat: meters show 0.01 kW for the loss of their pipes. kW.
const POWER_MIN: f64 = 0.05;
/// Less is no flow, m³/h.
const FLOW_MIN: f64 = 0.005;

/// What is known of a home beside the last readings in its building.
#[derive(Debug, Clone, Copy)]
pub struct Circumstances<'a> {
    pub orders: &'a [Order],
    /// From the widest place.
    pub supplies: &'a [Supply],
    /// The open ones that concern it.
    pub alarms: &'a [&'a Trouble],
    /// Its open ones.
    pub findings: &'a [api::Finding],
    /// The span around today in which its heating is suspended.
    pub suspension: Option<Days>,
    pub calendar: &'a Calendar,
    pub now: u64,
}

/// Sentences are sorted by this.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Suspended,
    Shut,
    OutOfSeason,
    NoSupply,
    ColdRoom,
    Unknown,
    Idle,
    Heated,
    /// Never the first.
    Remark,
}

struct Sentence {
    rank: Rank,
    message: Message,
    order: Option<Message>,
}

struct Judge<'a> {
    building: &'a Building,
    known: Circumstances<'a>,
    zone: Zone,
}

impl Rank {
    fn says(self, message: Message) -> Sentence {
        Sentence { rank: self, message, order: None }
    }

    const fn state(self) -> &'static str {
        match self {
            Self::Shut | Self::NoSupply | Self::ColdRoom => "cold",
            Self::Unknown | Self::Remark => "unknown",
            Self::Suspended | Self::OutOfSeason | Self::Idle => "idle",
            Self::Heated => "heated",
        }
    }
}

/// Returns the home with its place, its verdicts and its present values.
pub fn judge(building: &Building, known: Circumstances<'_>) -> api::Home {
    let judge = Judge { building, known, zone: Zone::or_utc(&known.calendar.zone) };
    let mut sentences = Vec::from_iter(building.devices.iter().filter_map(|device| judge.valve(device)));
    sentences.extend(judge.suspension());
    sentences.extend(judge.supply());
    if sentences.iter().all(|sentence| sentence.rank > Rank::Shut) {
        sentences.extend(judge.unread_since_opening());
    }
    sentences.extend(judge.cold_room());
    sentences.extend(judge.own_devices().filter_map(|device| judge.missing_reading(device)));
    // A reading from before a valve moved or a supply failed says nothing about now.
    if judge.opening().is_none() && sentences.iter().all(|sentence| sentence.rank > Rank::NoSupply) {
        sentences.extend(judge.heat());
    }
    sentences.sort_by_key(|sentence| sentence.rank);
    let alarms = OpenAlarms {
        open: known.alarms.len() as u32,
        critical: known.alarms.iter().filter(|it| it.severity == Severity::Critical).count() as u32,
    };
    let (label, name) = building.home.levels().last().unwrap_or_default();
    let selector = building.home.to_selector().to_string();
    let now = reply::message(&judge.present_tally(), alarms);
    api::Home {
        place: building.home.labels(),
        path: building.home.path(),
        state: sentences.first().map_or(Rank::Unknown, |first| first.rank).state().to_owned(),
        verdicts: sentences.into_iter().map(Sentence::into_verdict).collect(),
        now: Some(api::PlaceNow { label: label.to_owned(), name: name.to_owned(), selector: selector.clone(), ..now }),
        room: building.room(),
        selector,
        ..api::Home::default()
    }
}

impl Sentence {
    fn into_verdict(self) -> api::Verdict {
        let Message { code, parameters, mut text } = self.message;
        let advice = verdict::ALL.iter().find(|known| known.code == code).and_then(|known| known.advice.as_ref());
        text.extend(self.order.iter().map(|order| format!(" {}", order.text)));
        let remedy = advice.map_or("", |advice| advice.remedy_en).to_owned();
        api::Verdict { code, parameters, text, remedy, order: self.order.map(Into::into) }
    }
}

impl Judge<'_> {
    fn own_devices(&self) -> impl Iterator<Item = &Device> {
        self.building.devices.iter().filter(|device| device.place == self.building.home)
    }

    /// Returns the state of the home, without the values that were read before its valve was closed or opened.
    fn present_tally(&self) -> Tally {
        let mut tally = self.building.tally;
        let is_outdated = |device: &Device| match position(device, self.known.orders) {
            Some(Position::Closed(Some(order)) | Position::ToldToClose(order)) => {
                tally.values.power.newest < order.command.requested_at
            }
            _ => false,
        };
        if self.building.devices.iter().any(is_outdated) || self.opening().is_some() {
            tally.values = Values::default();
        }
        tally
    }

    /// Returns the valve that was opened after the home's power was read, with the command. Of several, the last one.
    fn opening(&self) -> Option<(&Device, &Order)> {
        let power = self.building.tally.values.power;
        power.total()?;
        let shows_heat = self.has_drawn_since(0);
        let devices = self.building.devices.iter();
        let opened = devices
            .filter_map(|device| Some((device, opening_after(device, self.known.orders, power.oldest, shows_heat)?)));
        opened.max_by_key(|(_, order)| order.ended_at())
    }

    /// Says that a valve was opened after the home's last reading. That comes before a cold room, which it may explain.
    fn unread_since_opening(&self) -> Option<Sentence> {
        let (valve, order) = self.opening()?;
        let read_at = self.building.tally.values.power.oldest;
        let unread = self.own_devices().find(|device| device.last.is_some_and(|last| last.at() == read_at));
        let message = if order.is_verified() {
            let meter = &unread.unwrap_or(valve).name;
            coded!(verdict::NotReadSinceOpening { meter, time: self.time(order.ended_at()) })
        } else {
            coded!(verdict::ValveToldToOpen { meter: valve.name })
        };
        let rank = if self.cold_room().is_some() { Rank::ColdRoom } else { Rank::Unknown };
        Some(Sentence { order: Some(self.order(order)), ..rank.says(message) })
    }

    /// Whether `supply` was read only behind a valve that has been opened since, where the water stood still.
    fn is_outdated(&self, supply: &Supply) -> bool {
        let Some((valve, order)) = self.opening() else { return false };
        let at_valve = self.known.supplies.iter().find(|it| it.place == valve.place);
        let behind = at_valve.map_or(&self.building.tally, |it| &it.tally).values;
        let values = supply.tally.values;
        let is_behind = supply.place.is_within(&valve.place) || values.supply == behind.supply;
        is_behind && values.supply.newest.max(values.flow.newest) < order.ended_at()
    }

    /// Whether a meter of the home sends its power, or both temperatures. Otherwise a power of zero may be a register's coarse step.
    fn is_power_reported(&self) -> bool {
        self.own_devices().filter_map(|device| device.last).any(|last| last.power.or(last.difference).is_some())
    }

    fn time(&self, at: u64) -> String {
        self.zone.civil(at).map(|time| time.strftime("%F %R").to_string()).unwrap_or_default()
    }

    /// Whether the home has drawn heat by a reading from `moment` on.
    fn has_drawn_since(&self, moment: u64) -> bool {
        let power = self.building.tally.values.power;
        power.oldest >= moment && power.total().is_some_and(|power| kilowatts(power) >= POWER_MIN)
    }

    /// Says that the heating is suspended. If the home draws heat all the same, that is said first.
    fn suspension(&self) -> Option<Sentence> {
        let since = self.known.suspension?.from;
        Some(match since {
            _ if self.has_drawn_since(0) => Rank::Remark.says(coded!(verdict::HeatedWhileSuspended)),
            Date::MIN => Rank::Suspended.says(coded!(verdict::Suspended)),
            _ => Rank::Suspended.says(coded!(verdict::SuspendedSince { since })),
        })
    }

    fn valve(&self, device: &Device) -> Option<Sentence> {
        let meter = &device.name;
        let (level, name) = level_and_name(&device.place)?;
        let ordered = |rank: Rank, message: Message, order: Option<&Order>| Sentence {
            order: order.map(|order| self.order(order)),
            ..rank.says(message)
        };
        Some(match position(device, self.known.orders)? {
            Position::Closed(order) if device.place != self.building.home => {
                ordered(Rank::Shut, coded!(verdict::MainValveClosed { meter, level, name }), order)
            }
            Position::Closed(Some(order)) => ordered(Rank::Shut, coded!(verdict::ValveClosed), Some(order)),
            Position::Closed(None) => {
                Rank::Shut.says(coded!(verdict::ValveClosedOnSite { meter, time: self.time(device.last?.at()) }))
            }
            Position::ToldToClose(order) => {
                let rank = if self.has_drawn_since(order.ended_at()) { Rank::Remark } else { Rank::Shut };
                ordered(rank, coded!(verdict::ValveToldToClose { meter }), Some(order))
            }
            Position::ToldToOpen(order) => {
                let rank = if self.has_drawn_since(order.ended_at()) { Rank::Remark } else { Rank::Shut };
                ordered(rank, coded!(verdict::ValveToldToOpen { meter }), Some(order))
            }
            Position::Throttled(percent, order) => {
                ordered(Rank::Remark, coded!(verdict::ValveThrottled { meter, percent }), Some(order))
            }
            Position::Fault => {
                let rank = if self.has_drawn_since(0) { Rank::Remark } else { Rank::Shut };
                rank.says(coded!(verdict::ValveFault { meter }))
            }
        })
    }

    fn order(&self, Order { command, reason, .. }: &Order) -> Message {
        let by = if command.asked_by.is_empty() { "?" } else { &command.asked_by };
        let time = self.time(command.requested_at);
        if reason.is_empty() {
            coded!(verdict::Ordered { by, time })
        } else {
            coded!(verdict::OrderedBecause { by, time, reason })
        }
    }

    /// Says why no heat reaches the home, for the widest place of which that is known.
    fn supply(&self) -> Option<Sentence> {
        let Building { home, tally, .. } = self.building;
        let today = self.zone.civil(self.known.now)?.date();
        if !is_heated(self.known.calendar, today) {
            return (!self.has_drawn_since(0)).then(|| Rank::OutOfSeason.says(coded!(verdict::OutOfSeason)));
        }
        let is_trusted = |supply: &&Supply| !self.has_drawn_since(supply.tally.values.flow.newest);
        let standstill = |supply: &Supply| Some(supply).filter(is_trusted)?.standstill(tally);
        let mut present = self.known.supplies.iter().filter(|supply| !self.is_outdated(supply));
        let measured = present.find_map(|supply| supply.coldness().or_else(|| standstill(supply)));
        let own = || Supply { place: home.clone(), tally: self.present_tally(), earlier: Vec::new() }.coldness();
        let cause = coldness_by_rule(home, self.known.alarms).or(measured).or_else(own);
        cause.map(|cause| Rank::NoSupply.says(cause))
    }

    fn cold_room(&self) -> Option<Sentence> {
        let known = self.building.room().filter(|_| self.building.tally.cold_homes() > 0)?;
        let room = format!("{:.1}", known.celsius);
        let all = &self.building.neighbours;
        let are_cold = 2 * all.iter().filter(|neighbour| neighbour.cold_homes() > 0).count() > all.len();
        Some(Rank::ColdRoom.says(match known.neighbours_median_celsius.map(|median| format!("{median:.1}")) {
            Some(neighbours) if are_cold => coded!(verdict::RoomsCold { room, neighbours }),
            Some(neighbours) => coded!(verdict::RoomColdAlone { room, neighbours }),
            None => coded!(verdict::RoomCold { room, target: format!("{:.1}", known.target_celsius) }),
        }))
    }

    fn missing_reading(&self, device: &Device) -> Option<Sentence> {
        let meter = &device.name;
        let is_decisive = device.lacks_power && !self.has_drawn_since(0);
        let rank = if is_decisive { Rank::Unknown } else { Rank::Remark };
        let Some(last) = device.last else { return Some(rank.says(coded!(verdict::MeterNeverRead { meter }))) };
        let time = self.time(last.at());
        match device.is_present {
            false if device.is_overdue => Some(rank.says(coded!(verdict::MeterSilent { meter, time }))),
            false => is_decisive.then(|| rank.says(coded!(verdict::MeterReadSeldom { meter, time }))),
            true => is_decisive.then(|| rank.says(coded!(verdict::MeterWithoutPower { meter }))),
        }
    }

    /// Says what the home draws. Where that is nothing or not known, its room and its building say more.
    fn heat(&self) -> Vec<Sentence> {
        let tally = &self.building.tally;
        let time = self.time(tally.values.power.oldest);
        let flow = tally.values.flow.total().map_or(0.0, cubic_metres);
        let warm_room = self.building.room().filter(|_| tally.cold_homes() == 0);
        let warm_room = warm_room.map(|room| coded!(verdict::RoomWarm { room: format!("{:.1}", room.celsius) }));
        let own = match tally.values.power.total().map(kilowatts) {
            Some(power) if power >= POWER_MIN => {
                return vec![Rank::Heated.says(coded!(verdict::Heated { power: format!("{power:.2}"), time }))];
            }
            Some(_) if flow >= FLOW_MIN && !self.is_power_reported() => {
                return vec![Rank::Heated.says(coded!(verdict::WaterFlows { flow: format!("{flow:.3}"), time }))];
            }
            Some(_) => Some(match self.known.findings.iter().find(|it| it.kind == Kind::StuckMeter.name()) {
                Some(stuck) => Rank::Unknown.says(coded!(verdict::MeterStuck { meter: stuck.meter })),
                None => Rank::Idle.says(coded!(verdict::Idle { time })),
            }),
            None if tally.stale > 0 => None,
            None if warm_room.is_some() => return Vec::from_iter(warm_room.map(|room| Rank::Heated.says(room))),
            None => Some(Rank::Unknown.says(coded!(verdict::NotMeasured))),
        };
        let around = self.known.supplies.iter().rev().find_map(Supply::warmth);
        own.into_iter().chain(warm_room.into_iter().chain(around).map(|remark| Rank::Remark.says(remark))).collect()
    }
}
