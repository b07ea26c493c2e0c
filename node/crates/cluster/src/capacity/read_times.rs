//! How long one read of a meter takes: an estimate from the line's speed, or what was measured on the line.
//!
//! ```text
//!   request on the line | answer delay of the meter | answer on the line       for each request of a read
//! ```

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use metering_model::meter::{Address, LineId};
use plant_state::registry::LineSpec;
use tokio::sync::watch;

/// How a meter is asked for its values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ReadMethod {
    /// SND_NKE, then REQ_UD2.
    MbusPrimary,
    /// Selection by identification, then REQ_UD2.
    MbusSecondary,
    /// Current data, 901F.
    Cjt188,
    /// Registers, in blocks.
    Modbus,
    Kmp,
    En61107,
}

/// What goes over the line in one read.
struct ReadTraffic {
    requests: u64,
    bytes_sent: u64,
    bytes_received: u64,
    /// From the end of a request to the beginning of its answer, ms.
    answer_delay_ms: u64,
}

/// Bytes of an M-Bus telegram of a heat meter.
const MBUS_ANSWER: u64 = 120;
/// Bytes of CJ/T 188 current data of a heat meter, with its preamble.
const CJT188_ANSWER: u64 = 62;
/// Bytes of two blocks of twenty registers.
const MODBUS_ANSWER: u64 = 90;
/// A read through an optical head, which has its own speeds, ms.
const KMP_MS: u64 = 1_700;
const EN61107_MS: u64 = 7_500;
/// A line may be allowed extra time for its answers. A normal answer uses so much of it, percent.
const EXTRA_USED_PERCENT: u64 = 25;
/// From one dialogue to the next, ms: the reading is stored meanwhile.
const BETWEEN_MS: u64 = 5;

impl ReadMethod {
    pub const fn of(address: &Address) -> Self {
        match address {
            Address::MbusPrimary(_) => Self::MbusPrimary,
            Address::MbusSecondary { .. } | Address::MbusEnhanced { .. } | Address::DevEui(_) => Self::MbusSecondary,
            Address::Cjt188(_) => Self::Cjt188,
            Address::ModbusUnit(_) => Self::Modbus,
            Address::Kmp(_) => Self::Kmp,
            Address::En61107(_) => Self::En61107,
        }
    }

    /// The estimate for one read, ms.
    pub fn estimated_ms(self, spec: &LineSpec) -> u64 {
        self.traffic(None).duration_ms(spec)
    }

    /// The same for an answer of so many bytes.
    #[cfg(any(test, feature = "testing"))]
    pub fn estimated_ms_of(self, spec: &LineSpec, answer: u64) -> u64 {
        self.traffic(Some(answer)).duration_ms(spec)
    }

    fn traffic(self, answer: Option<u64>) -> ReadTraffic {
        let answer_bytes = |typical: u64| answer.unwrap_or(typical);
        match self {
            Self::MbusPrimary => ReadTraffic {
                requests: 2,
                bytes_sent: 10,
                bytes_received: 1 + answer_bytes(MBUS_ANSWER),
                answer_delay_ms: 30,
            },
            Self::MbusSecondary => ReadTraffic {
                requests: 2,
                bytes_sent: 22,
                bytes_received: 1 + answer_bytes(MBUS_ANSWER),
                answer_delay_ms: 30,
            },
            Self::Cjt188 => ReadTraffic {
                requests: 1,
                bytes_sent: 18,
                bytes_received: answer_bytes(CJT188_ANSWER),
                answer_delay_ms: 60,
            },
            Self::Kmp => ReadTraffic::of_duration(KMP_MS),
            Self::En61107 => ReadTraffic::of_duration(EN61107_MS),
            Self::Modbus => ReadTraffic {
                requests: 2,
                bytes_sent: 16,
                bytes_received: answer_bytes(MODBUS_ANSWER),
                answer_delay_ms: 30,
            },
        }
    }
}

impl ReadTraffic {
    /// Of a read that takes as long on a line of any speed.
    const fn of_duration(ms: u64) -> Self {
        Self { requests: 1, bytes_sent: 0, bytes_received: 0, answer_delay_ms: ms }
    }

    fn duration_ms(&self, spec: &LineSpec) -> u64 {
        let bits = u64::from(spec.parity.character_bits(spec.stop_bits));
        let bytes_ms = (self.bytes_sent + self.bytes_received) * bits * 1_000 / u64::from(spec.baud.max(1));
        let extra_ms = u64::from(spec.extra_answer_ms) * EXTRA_USED_PERCENT / 100;
        bytes_ms + self.requests * (self.answer_delay_ms + extra_ms) + BETWEEN_MS
    }
}

/// A new read changes the mean by one part in so many.
const SMOOTHING: u64 = 8;
/// A change by less than one part in so many is not published.
const PUBLISHED_FROM: u64 = 10;

/// How long reads really took on the lines of this node; clones share it.
#[derive(Debug, Clone)]
pub struct MeasuredReadTimes {
    lines: Arc<Mutex<MeasuredLines>>,
    /// Grows with every publication.
    version: watch::Sender<u64>,
}

#[derive(Debug, Default)]
struct MeasuredLines {
    times: HashMap<(LineId, ReadMethod), ReadTime>,
    /// The line of each time's last publication, by its version.
    published: BTreeMap<u64, LineId>,
}

#[derive(Debug, Clone, Copy, Default)]
struct ReadTime {
    reads: u64,
    mean_us: u64,
    published_ms: u64,
    /// Of the last publication.
    version: u64,
}

impl Default for MeasuredReadTimes {
    fn default() -> Self {
        Self { lines: Arc::default(), version: watch::channel(0).0 }
    }
}

impl MeasuredReadTimes {
    fn lines(&self) -> MutexGuard<'_, MeasuredLines> {
        self.lines.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn add(&self, line: LineId, method: ReadMethod, took: Duration) {
        let us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        let mut lines = self.lines();
        let MeasuredLines { times, published } = &mut *lines;
        let time = times.entry((line, method)).or_default();
        time.reads += 1;
        time.mean_us = match time.reads {
            // The first read may include the opening of the channel.
            1 => return,
            2 => us,
            _ => (time.mean_us / SMOOTHING).saturating_mul(SMOOTHING - 1).saturating_add(us / SMOOTHING),
        };
        let ms = (time.mean_us / 1_000).max(1);
        if ms.abs_diff(time.published_ms) * PUBLISHED_FROM > time.published_ms {
            self.version.send_modify(|version| {
                *version += 1;
                published.remove(&time.version);
                published.insert(*version, line);
                (time.published_ms, time.version) = (ms, *version);
            });
        }
    }

    /// This node has released the line.
    pub fn forget(&self, line: LineId) {
        let mut lines = self.lines();
        for method in [ReadMethod::MbusPrimary, ReadMethod::MbusSecondary, ReadMethod::Cjt188, ReadMethod::Modbus] {
            if let Some(time) = lines.times.remove(&(line, method)) {
                lines.published.remove(&time.version);
            }
        }
    }

    /// The time of one read, ms; `None`: not measured here.
    pub fn read_ms(&self, line: LineId, method: ReadMethod) -> Option<u64> {
        self.lines().times.get(&(line, method)).map(|time| time.published_ms).filter(|ms| *ms > 0)
    }

    /// The lines with publications after `version`, and the present version.
    pub fn changed_since(&self, version: u64) -> (BTreeSet<LineId>, u64) {
        let present = *self.version.borrow();
        if present == version {
            return (BTreeSet::new(), present);
        }
        (self.lines().published.range(version + 1..).map(|(_, line)| *line).collect(), present)
    }

    pub fn watch(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }
}
