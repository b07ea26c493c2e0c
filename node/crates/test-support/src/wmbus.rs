//! Wireless M-Bus telegrams as meters send them, without link CRCs. It shares no code with hearth's decoder.

use aes::cipher::{BlockModeEncrypt as _, KeyIvInit as _};
use aes::{Aes128Enc, Block};
use cmac::{Cmac, KeyInit, Mac as _};

pub const HEAT: u8 = 0x04;
pub const WARM_WATER: u8 = 0x06;
pub const ALLOCATOR: u8 = 0x08;
pub const ROOM_SENSOR: u8 = 0x1B;

const FILLER: u8 = 0x2F;
const VERSION: u8 = 1;

pub type Key = [u8; 16];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RadioMeter {
    /// Up to 8 decimal digits.
    pub serial: u32,
    pub maker: [u8; 3],
    pub medium: u8,
}

/// One data record: its DIF and VIF bytes, and its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record(Vec<u8>, Vec<u8>);

impl Record {
    pub fn kwh(kwh: u32) -> Self {
        Self(vec![0x04, 0x06], kwh.to_le_bytes().into())
    }

    pub fn watt_hours(watt_hours: u32) -> Self {
        Self(vec![0x04, 0x03], watt_hours.to_le_bytes().into())
    }

    pub fn litres(litres: u32) -> Self {
        Self(vec![0x04, 0x13], litres.to_le_bytes().into())
    }

    pub fn allocator_units(units: u16) -> Self {
        Self(vec![0x02, 0x6E], units.to_le_bytes().into())
    }

    /// In hundredths of a degree, as the next two.
    pub fn room_temp(value: i16) -> Self {
        Self(vec![0x02, 0x65], value.to_le_bytes().into())
    }

    pub fn supply_temp(value: i16) -> Self {
        Self(vec![0x02, 0x59], value.to_le_bytes().into())
    }

    pub fn return_temp(value: i16) -> Self {
        Self(vec![0x02, 0x5D], value.to_le_bytes().into())
    }

    /// `year` counts from 2000.
    pub fn date(year: u8, month: u8, day: u8) -> Self {
        Self(vec![0x02, 0x6C], vec![year << 5 | day, (year >> 3) << 4 | month])
    }

    /// The same in storage 1, where the due date is.
    #[must_use]
    pub fn at_due_date(mut self) -> Self {
        self.0.iter_mut().take(1).for_each(|dif| *dif |= 0x40);
        self
    }
}

impl RadioMeter {
    /// Its secondary address, as hearth shows it.
    pub fn address(&self) -> String {
        format!("{:08}{:04X}{VERSION:02X}{:02X}", self.serial, self.manufacturer(), self.medium)
    }

    pub fn clear(&self, records: &[Record]) -> Vec<u8> {
        self.frame(&[&[0x78], &bytes(records)])
    }

    /// Only the values of `records`: whoever reads it has to know them from [`Self::clear`].
    pub fn compact(&self, records: &[Record]) -> Vec<u8> {
        let format: Vec<u8> = records.iter().flat_map(|record| record.0.clone()).collect();
        let values: Vec<u8> = records.iter().flat_map(|record| record.1.clone()).collect();
        self.frame(&[&[0x79], &crc(&format).to_le_bytes(), &crc(&bytes(records)).to_le_bytes(), &values])
    }

    pub fn mode5(&self, key: &Key, access: u8, records: &[Record]) -> Vec<u8> {
        let link = self.link_address();
        let cipher = encrypted(key, &std::array::from_fn(|nth| link.get(nth).copied().unwrap_or(access)), records);
        self.frame(&[&[0x7A, access, 0, cipher.len() as u8, 5], &cipher])
    }

    pub fn mode7(&self, key: &Key, counter: u32, records: &[Record]) -> Vec<u8> {
        const MAC_OF_8_BYTES: u8 = 0x25;
        let count = counter.to_le_bytes();
        let derived = |purpose: u8| cmac(key, &[&[purpose], &count, &self.id(), &[0x07; 7]]);
        let cipher = encrypted(&derived(0), &[0; 16], records);
        let transport = [&[0x7A, counter as u8, 0, cipher.len() as u8, 7, 0x10], cipher.as_slice()].concat();
        let mac = cmac(&derived(1), &[&[MAC_OF_8_BYTES], &count, &transport]);
        self.frame(&[&[0x90, 0x0F, 0x00, 0x2C, MAC_OF_8_BYTES], &count, mac.split_at(8).0, &transport])
    }

    fn manufacturer(&self) -> u16 {
        self.maker.iter().fold(0, |code, letter| code << 5 | u16::from(letter & 0x1F))
    }

    fn id(&self) -> [u8; 4] {
        [1, 100, 10_000, 1_000_000].map(|unit| (self.serial / unit % 100) as u8).map(|two| (two / 10) << 4 | (two % 10))
    }

    fn link_address(&self) -> Vec<u8> {
        [&self.manufacturer().to_le_bytes()[..], &self.id(), &[VERSION, self.medium]].concat()
    }

    fn frame(&self, parts: &[&[u8]]) -> Vec<u8> {
        let rest = [&[0x44], self.link_address().as_slice(), &parts.concat()].concat();
        [&[rest.len() as u8], rest.as_slice()].concat()
    }
}

pub fn hex(bytes: &[u8]) -> String {
    let digit = |nibble: u8| char::from(if nibble < 10 { b'0' + nibble } else { b'A' + nibble - 10 });
    bytes.iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 0xF)]).collect()
}

fn bytes(records: &[Record]) -> Vec<u8> {
    records.iter().flat_map(|Record(head, value)| head.iter().chain(value)).copied().collect()
}

fn encrypted(key: &Key, iv: &[u8; 16], records: &[Record]) -> Vec<u8> {
    let mut data = [vec![FILLER; 2], bytes(records)].concat();
    data.resize(data.len().next_multiple_of(16), FILLER);
    cbc::Encryptor::<Aes128Enc>::new(key.into(), iv.into()).encrypt_blocks(Block::slice_as_chunks_mut(&mut data).0);
    data
}

fn cmac(key: &Key, parts: &[&[u8]]) -> Key {
    <Cmac<Aes128Enc> as KeyInit>::new(key.into()).chain_update(parts.concat()).finalize().into_bytes().into()
}

/// The CRC of EN 13757.
fn crc(bytes: &[u8]) -> u16 {
    let shift = |crc: u16, _| if crc & 0x8000 == 0 { crc << 1 } else { crc << 1 ^ 0x3D65 };
    !bytes.iter().fold(0, |crc, byte| (0..8).fold(crc ^ u16::from(*byte) << 8, shift))
}
