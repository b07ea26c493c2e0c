//! `hearth read --register`: shows the registers of a Modbus device in every type and byte order, to find those for its profile.

use client::failure::Failure;
use client::output::{Out, table};
use meter_protocols::modbus::payload::Table;
use meter_protocols::modbus::register::{Kind, Order, decimal};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{POINT_ONE, Reading};
use serde_json::json;

/// A longer decimal is written with an exponent. It comes from a wrong type or order.
const DIGITS_MAX: usize = 21;

/// The first register that is shown.
#[derive(Debug, Clone, Copy)]
pub struct RegisterView {
    pub table: Table,
    pub address: u16,
}

/// What the first registers hold as one type, in one order.
struct Number {
    kind: Kind,
    order: Order,
    /// `None` if they hold no such number.
    text: Option<String>,
}

pub(super) fn parse_table(name: &str) -> Result<Table, String> {
    let found = Table::ALL.into_iter().find(|table| table.name() == name);
    found.ok_or_else(|| format!("write one of {}", Table::ALL.map(Table::name).join(", ")))
}

impl RegisterView {
    /// How many registers are asked for, one attempt after the other: a device refuses a read that goes beyond what it serves.
    fn widths(self) -> impl Iterator<Item = u16> {
        let fits =
            move |width: &u16| self.address.checked_add(width - 1).is_some() && (*width == 1 || !self.table.is_bits());
        [4, 2, 1].into_iter().filter(fits)
    }

    /// The names of the profiles of these attempts.
    pub fn profiles(self) -> impl Iterator<Item = String> {
        self.widths().map(|width| format!("registers-{width}"))
    }

    /// A catalogue with these profiles. Each has a point for each of its registers.
    pub(super) fn catalogue(self) -> Result<Catalogue, Failure> {
        let kind = if self.table.is_bits() { "" } else { "type = 'u16'" };
        let point = |nth: u16| {
            format!(
                "[[point]]\nname = 'r{nth}'\ntable = '{}'\naddress = {}\n{kind}\n",
                self.table.name(),
                self.address + nth
            )
        };
        let file = |(width, name): (u16, String)| {
            let text = format!(
                "name = '{name}'\ndialect = 'modbus'\nsource = ''\n{}",
                String::from_iter((0..width).map(point))
            );
            [name, text]
        };
        let files = Vec::from_iter(self.widths().zip(self.profiles()).map(file));
        let catalogue = Catalogue::with(files.iter().map(|[name, text]| (name.as_str(), text.as_str())));
        catalogue.map_err(|fault| Failure::Refused(fault.to_string()))
    }

    /// What to try where the device refuses this address.
    pub fn advice(self) -> String {
        let reference = match self.address {
            30_001..=39_999 => Some((self.address - 30_001, Table::InputRegisters)),
            40_001..=49_999 => Some((self.address - 40_001, Table::Holding)),
            _ => None,
        };
        match reference {
            Some((address, table)) => {
                format!("a manual's register {} is --register {address} --table {}", self.address, table.name())
            }
            None => "addresses count from 0, so try one less than the manual's number, and another --table".to_owned(),
        }
    }

    /// Shows the `reading` of one of its profiles.
    pub fn show(self, reading: &Reading, out: Out) -> Result<(), Failure> {
        let registers = reading.points.iter().filter_map(|point| u16::try_from(point.millionths? / POINT_ONE).ok());
        let registers = Vec::from_iter(registers);
        let numbers = if self.table.is_bits() { Vec::new() } else { numbers(&registers) };
        let number = |it: &Number| json!({ "type": it.kind.name(), "order": it.order.name(), "value": it.text });
        let json = || {
            let numbers = Vec::from_iter(numbers.iter().map(number));
            json!({ "table": self.table.name(), "address": self.address, "registers": registers, "numbers": numbers })
        };
        out.show(json, || self.text(&registers, &numbers))
    }

    fn text(self, registers: &[u16], numbers: &[Number]) -> String {
        let place = format!("{} {}", self.table.name(), self.address);
        let first = registers.first().copied().unwrap_or_default();
        if self.table.is_bits() {
            return format!("{place}: {first}");
        }
        let words = Vec::from_iter(registers.iter().map(|register| format!("{register:04X}"))).join(" ");
        let bits = Vec::from_iter((0..16).filter(|bit| first >> bit & 1 == 1).map(|bit| bit.to_string()));
        let bits = if bits.is_empty() { "none".to_owned() } else { bits.join(", ") };
        let rows = numbers.as_chunks::<4>().0.iter().map(|of_kind| {
            let [abcd, cdab, badc, dcba] =
                of_kind.each_ref().map(|it| it.text.clone().unwrap_or_else(|| "-".to_owned()));
            let [Number { kind, .. }, ..] = of_kind;
            [kind.name(), abcd, cdab, badc, dcba]
        });
        let header = ["TYPE", "ABCD", "CDAB", "BADC", "DCBA"];
        let [_, orders @ ..] = &header;
        let table = table(header, orders, rows);
        format!("from {place}: {words}\nbits that are 1 in the first: {bits}\n\n{table}")
    }
}

/// The numbers of each type that `registers` are enough for, each in the four orders.
fn numbers(registers: &[u16]) -> Vec<Number> {
    let text = |exact: String| match exact.parse::<f64>() {
        Ok(number) if exact.len() > DIGITS_MAX => format!("{number:.3e}"),
        _ => exact,
    };
    let of_kind = |kind: Kind| {
        let own = registers.get(..kind.width().into())?;
        Some(Order::ALL.map(|order| Number { kind, order, text: decimal(own, kind, order).map(|it| text(it.exact())) }))
    };
    Kind::ALL.into_iter().filter_map(of_kind).flatten().collect()
}
