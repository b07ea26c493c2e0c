//! Version 1 of the duties in a state. Frozen.

use std::sync::Arc;

use bincode::de::Decoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use bincode::{Decode, Encode};

use super::CodecError;
use super::layout::{HasLayout, List, layout_struct, unique};
use super::v1_plant::Calendar;
use plant_state::plant::duty;

/// The schedules of ended duties stand in a list of their own, each once.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Duties {
    current: List<(u64, CurrentDuty)>,
    schedules: List<ZonedSchedule>,
    ended: List<(u64, EndedDuty)>,
    next_ended: u64,
}

layout_struct!(CurrentDuty = duty::CurrentDuty { since: u64, due: bool });

layout_struct!(ZonedSchedule = duty::ZonedSchedule { schedule: String, calendar: Option<Calendar> });

#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct EndedDuty {
    meter: u64,
    line: u64,
    since: u64,
    until: u64,
    /// Its place in the list of schedules.
    schedule: u64,
}

/// Has the bytes of [`Duties`]. It is written without a copy, which would be large after all meters were rescheduled.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum SharedDuties {
    OfState(duty::Duties),
    Decoded(Duties),
}

impl Encode for SharedDuties {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        match self {
            Self::OfState(duties) => encode(duties, encoder),
            Self::Decoded(duties) => duties.encode(encoder),
        }
    }
}

impl<Context> Decode<Context> for SharedDuties {
    fn decode<D: Decoder<Context = Context>>(decoder: &mut D) -> Result<Self, DecodeError> {
        Duties::decode(decoder).map(Self::Decoded)
    }
}

bincode::impl_borrow_decode!(SharedDuties);

fn encode(duties: &duty::Duties, encoder: &mut impl Encoder) -> Result<(), EncodeError> {
    let (duty::Duties { current, ended, next_ended }, mut schedules) = (duties, Vec::new());
    (current.len() as u64).encode(encoder)?;
    current.iter().try_for_each(|(meter, duty)| (meter.0, duty.to_layout()).encode(encoder))?;
    for duty in ended.values() {
        place_of(&duty.schedule, &mut schedules);
    }
    List(schedules.iter().map(|schedule| schedule.to_layout()).collect()).encode(encoder)?;
    (ended.len() as u64).encode(encoder)?;
    for (number, duty::EndedDuty { meter, line, since, until, schedule }) in ended.iter() {
        let schedule = place_of(schedule, &mut schedules);
        (*number, EndedDuty { meter: meter.0, line: line.0, since: since.0, until: until.0, schedule })
            .encode(encoder)?;
    }
    next_ended.encode(encoder)
}

/// Adds it if it is new.
fn place_of(schedule: &Arc<duty::ZonedSchedule>, schedules: &mut Vec<Arc<duty::ZonedSchedule>>) -> u64 {
    // Neighbours mostly share one: the last schedules are looked at first.
    let known = schedules.iter().rposition(|known| Arc::ptr_eq(known, schedule) || known == schedule);
    known.unwrap_or_else(|| {
        schedules.push(Arc::clone(schedule));
        schedules.len() - 1
    }) as u64
}

impl HasLayout for duty::Duties {
    type Layout = SharedDuties;

    fn to_layout(&self) -> SharedDuties {
        SharedDuties::OfState(self.clone())
    }

    fn from_layout(layout: SharedDuties) -> Result<Self, CodecError> {
        let layout = match layout {
            SharedDuties::OfState(duties) => return Ok(duties),
            SharedDuties::Decoded(layout) => layout,
        };
        let schedules: Vec<duty::ZonedSchedule> = HasLayout::from_layout(layout.schedules)?;
        let schedules: Vec<_> = schedules.into_iter().map(Arc::new).collect();
        let ended =
            layout.ended.0.into_iter().map(|(number, duty)| Ok((number, ended_duty(number, &duty, &schedules)?)));
        Ok(Self {
            current: HasLayout::from_layout(layout.current)?,
            ended: unique("ended duty", ended.collect::<Result<_, CodecError>>()?, u64::to_string)?,
            next_ended: layout.next_ended,
        })
    }
}

fn ended_duty(
    number: u64,
    duty: &EndedDuty,
    schedules: &[Arc<duty::ZonedSchedule>],
) -> Result<duty::EndedDuty, CodecError> {
    let EndedDuty { meter, line, since, until, schedule: place } = *duty;
    let schedule = usize::try_from(place).ok().and_then(|place| schedules.get(place));
    let schedule = schedule.ok_or_else(|| CodecError::impossible("schedule", format!("{place} of duty {number}")))?;
    Ok(duty::EndedDuty {
        meter: HasLayout::from_layout(meter)?,
        line: HasLayout::from_layout(line)?,
        since: HasLayout::from_layout(since)?,
        until: HasLayout::from_layout(until)?,
        schedule: Arc::clone(schedule),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ended_duty_of_a_schedule_that_is_not_there_is_refused() {
        let ended = EndedDuty { meter: 1, line: 1, since: 1, until: 2, schedule: 0 };
        let duties =
            Duties { current: List(vec![]), schedules: List(vec![]), ended: List(vec![(0, ended)]), next_ended: 1 };
        let error =
            <duty::Duties as HasLayout>::from_layout(SharedDuties::Decoded(duties)).expect_err("refused").to_string();
        assert!(error.contains("0 of duty 0"), "{error}");
    }
}
