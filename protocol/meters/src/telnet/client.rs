//! The client of a serial server (RFC 2217): it negotiates a transparent connection, and sets up the server's port.
//!
//! ```text
//!   WILL COM-PORT -->
//!                 <-- DO      baud rate, 8 data bits, parity, stop bits, no flow control -->   <-- what it has set
//!                 <-- DONT    plain telnet: the port stays as the server has set it
//! ```

use super::{ANSWER, BINARY, COM_PORT, Decoder, Item, SUPPRESS_GO_AHEAD, Verb, escape};

/// The command for the speed: four bytes, the highest first.
pub const SET_BAUDRATE: u8 = 1;
const SET_DATASIZE: u8 = 2;
/// The command for the [`Parity`].
pub const SET_PARITY: u8 = 3;
const SET_STOPSIZE: u8 = 4;
const SET_CONTROL: u8 = 5;
/// With XON/XOFF, the port would swallow the data bytes 11 and 13.
const NO_FLOW_CONTROL: u8 = 1;
/// A server may report the rate that its clock gives. It may be off by one part in so many.
const BAUD_TOLERANCE: u32 = 50;
/// Bytes of replies that may wait to be sent. A server that asks more than that gets no reply.
const OUTPUT_MAX: usize = 1_024;

/// Parity, with its number in RFC 2217.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Parity {
    /// 8N1
    None = 1,
    /// 8O1
    Odd = 2,
    /// 8E1
    Even = 3,
}

/// What the server's port is set to, besides eight data bits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PortSettings {
    /// Bit/s.
    pub baud: u32,
    /// Parity.
    pub parity: Parity,
    /// 1 or 2, which are also their numbers in RFC 2217.
    pub stop_bits: u8,
}

/// How far the negotiation is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Progress {
    /// The server has not spoken telnet yet.
    Unanswered,
    /// It speaks telnet, and has not confirmed all settings yet.
    Unconfirmed,
    /// It has confirmed them, or said that it takes none.
    Ready,
    /// Its port has another setting: which, in words.
    Refused(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum OptionState {
    Off,
    Requested,
    On,
}

/// An option of one side that the client wants; `verb` is how the client asks for it.
#[derive(Debug)]
struct WantedOption {
    verb: Verb,
    option: u8,
    state: OptionState,
}

/// One connection to a serial server.
#[derive(Debug)]
pub struct Client {
    settings: PortSettings,
    decoder: Decoder,
    options: [WantedOption; 6],
    /// The commands that were sent and not answered.
    unconfirmed: Vec<u8>,
    progress: Progress,
    output: Vec<u8>,
}

impl Client {
    /// Its first requests wait in [`Client::send`].
    pub fn new(settings: PortSettings) -> Self {
        let wanted = |verb, option, state| WantedOption { verb, option, state };
        let options = [
            wanted(Verb::Will, BINARY, OptionState::Requested),
            wanted(Verb::Do, BINARY, OptionState::Requested),
            wanted(Verb::Will, SUPPRESS_GO_AHEAD, OptionState::Requested),
            wanted(Verb::Do, SUPPRESS_GO_AHEAD, OptionState::Requested),
            wanted(Verb::Will, COM_PORT, OptionState::Requested),
            wanted(Verb::Do, COM_PORT, OptionState::Off),
        ];
        let mut output = Vec::new();
        for wanted in options.iter().filter(|wanted| wanted.state == OptionState::Requested) {
            Item::Negotiation(wanted.verb, wanted.option).encode(&mut output);
        }
        let (decoder, progress) = (Decoder::default(), Progress::Unanswered);
        Self { settings, decoder, options, unconfirmed: Vec::new(), progress, output }
    }

    /// How far the negotiation is.
    pub const fn progress(&self) -> &Progress {
        &self.progress
    }

    /// What to write to the server: the replies that wait, and `data` for the serial line.
    pub fn send(&mut self, data: &[u8]) -> Vec<u8> {
        let mut wire = std::mem::take(&mut self.output);
        escape(data, &mut wire);
        wire
    }

    /// Whether the server lets the client set its port.
    pub fn takes_settings(&self) -> bool {
        let is_on = |wanted: &WantedOption| {
            (wanted.verb, wanted.option, wanted.state) == (Verb::Will, COM_PORT, OptionState::On)
        };
        self.options.iter().any(is_on)
    }

    /// Asks for other settings, if the server takes any. Their confirmation is not waited for.
    pub fn set_port(&mut self, settings: PortSettings, data_bits: u8) {
        if !self.takes_settings() {
            return;
        }
        let commands: [(u8, &[u8]); 4] = [
            (SET_BAUDRATE, &settings.baud.to_be_bytes()),
            (SET_DATASIZE, &[data_bits]),
            (SET_PARITY, &[settings.parity as u8]),
            (SET_STOPSIZE, &[settings.stop_bits]),
        ];
        for (command, value) in commands {
            self.queue(&Item::Subnegotiation([&[COM_PORT, command], value].concat()));
        }
    }

    /// Asks for the parity of the settings, or for none. Returns whether the server takes settings.
    pub fn use_parity(&mut self, is_used: bool) -> bool {
        let takes_settings = self.takes_settings();
        if takes_settings {
            let parity = if is_used { self.settings.parity } else { Parity::None };
            self.queue(&Item::Subnegotiation(vec![COM_PORT, SET_PARITY, parity as u8]));
        }
        takes_settings
    }

    /// Takes what the server sent, and returns the bytes of the serial line in it.
    pub fn receive(&mut self, wire: &[u8]) -> Vec<u8> {
        let mut data = Vec::new();
        for byte in wire {
            match self.decoder.push(*byte) {
                Some(Item::Data(byte)) => data.push(byte),
                Some(Item::Negotiation(verb, option)) => self.negotiate(verb, option),
                Some(Item::Subnegotiation(bytes)) => self.confirm(&bytes),
                None => {}
            }
        }
        data
    }

    /// Only a request that would change an option is replied to: so no two sides reply to each other for ever (RFC 854).
    fn negotiate(&mut self, heard: Verb, option: u8) {
        if self.progress == Progress::Unanswered {
            self.progress = Progress::Unconfirmed;
        }
        let is_yes = matches!(heard, Verb::Do | Verb::Will);
        let (yes, no) =
            if matches!(heard, Verb::Do | Verb::Dont) { (Verb::Will, Verb::Wont) } else { (Verb::Do, Verb::Dont) };
        let wanted = self.options.iter_mut().find(|wanted| (wanted.verb, wanted.option) == (yes, option));
        let after = if is_yes { OptionState::On } else { OptionState::Off };
        let before = wanted.map(|wanted| std::mem::replace(&mut wanted.state, after));
        match (before, is_yes) {
            (None, true) | (Some(OptionState::On), false) => self.queue(&Item::Negotiation(no, option)),
            (Some(OptionState::Off), true) => self.queue(&Item::Negotiation(yes, option)),
            _ => {}
        }
        if (yes, option) == (Verb::Will, COM_PORT) && before != Some(after) {
            if is_yes { self.set_up_port() } else { self.finish() }
        }
    }

    fn set_up_port(&mut self) {
        self.set_port(self.settings, 8);
        self.queue(&Item::Subnegotiation(vec![COM_PORT, SET_CONTROL, NO_FLOW_CONTROL]));
        // Servers differ in how they answer SET-CONTROL, and a second stop bit does no harm where one is enough.
        self.unconfirmed = vec![SET_BAUDRATE, SET_DATASIZE, SET_PARITY];
        self.unconfirmed.extend((self.settings.stop_bits == 2).then_some(SET_STOPSIZE));
    }

    fn confirm(&mut self, subnegotiation: &[u8]) {
        let [COM_PORT, answer, value @ ..] = subnegotiation else { return };
        let Some(at) = self.unconfirmed.iter().position(|command| command + ANSWER == *answer) else { return };
        let command = self.unconfirmed.remove(at);
        match self.difference(command, value) {
            Some(words) => self.progress = Progress::Refused(words),
            None if self.unconfirmed.is_empty() => self.finish(),
            None => {}
        }
    }

    /// The value 0 names no setting.
    fn difference(&self, command: u8, value: &[u8]) -> Option<String> {
        let PortSettings { baud, parity, .. } = self.settings;
        let name =
            |parity: u8| ["none", "odd", "even", "mark", "space"].get(usize::from(parity) - 1).unwrap_or(&"unknown");
        match (command, value) {
            (SET_BAUDRATE, _) => {
                let set = u32::from_be_bytes(*value.first_chunk()?);
                (set != 0 && set.abs_diff(baud) > baud / BAUD_TOLERANCE)
                    .then(|| format!("{set} baud instead of {baud}"))
            }
            (SET_DATASIZE, [bits @ 1..8, ..]) => Some(format!("{bits} data bits instead of 8")),
            (SET_PARITY, [set @ 1..=u8::MAX, ..]) if *set != parity as u8 => {
                Some(format!("parity {} instead of {}", name(*set), name(parity as u8)))
            }
            (SET_STOPSIZE, [1, ..]) => Some("1 stop bit instead of 2".to_owned()),
            (SET_STOPSIZE, [3, ..]) => Some("1.5 stop bits instead of 2".to_owned()),
            _ => None,
        }
    }

    fn finish(&mut self) {
        if self.progress == Progress::Unconfirmed {
            self.progress = Progress::Ready;
        }
    }

    fn queue(&mut self, item: &Item) {
        if self.output.len() < OUTPUT_MAX {
            item.encode(&mut self.output);
        }
    }
}
