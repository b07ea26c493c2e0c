//! What the heading of a column says, in English, German or Chinese.

use crate::table::{key, words};

/// Headings are compared as [`key`] writes them. A list has parts of words, and behind a `=` whole words.
const KEY: &str = "key schluessel =aes =aes128 =dek encryption 密钥 秘钥 密匙 密鑰 密码";
const OTHER_KEY: &str = "appkey appskey nwkkey nwkskey lorawan";
const MANUFACTURER: &str = "manufacturer hersteller vendor =maker =mfct =manuf =flag 厂商 厂家 制造商";
const RADIO: &str = "radio funk mbus =oms secondary sekundaer 表地址 通讯地址 通信地址 二级地址 次地址 无线";
const SERIAL: &str =
    "serial serien =sn =ser fabrication fabrikation fabriknummer identnummer identification 表号 序列号 出厂编号";
const DEVICE: &str = "meter device zaehler geraet =hkv =hca 表 设备";
const NUMBER: &str = "=id =no =nr =num number nummer meterid deviceid radioid meterno zaehlernr geraetenr 编号 号";
const ADDRESS: &str = "address adresse =addr =adr 地址";
/// A heading with one of these is about something else, whatever it has besides.
const OTHER: &str =
    "customer kunde order auftrag bestell article artikel =type =typ primary primaer gateway 客户 用户 订单 型号";

/// How surely a column has the id that the meter sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// Some number: `ID`.
    Number,
    /// A number of the meter: `Serial no.`
    Meter,
    /// Its address: `Radio ID`.
    Radio,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Key,
    Serial(Rank),
    Manufacturer,
    /// Neither a meter's key nor its serial number.
    Other,
    Unknown,
}

impl Role {
    pub(super) fn of(heading: &str) -> Self {
        let (whole, words) = (key(heading), words(heading));
        let is_in = |part: &str| match part.strip_prefix('=') {
            Some(wanted) => whole == wanted || words.iter().any(|word| word == wanted),
            None => whole.contains(part),
        };
        let has = |list: &str| list.split(' ').any(is_in);
        let is_number = has(NUMBER) || has(SERIAL);
        match () {
            () if has(OTHER_KEY) => Self::Other,
            () if has(KEY) => Self::Key,
            () if has(OTHER) => Self::Other,
            () if has(MANUFACTURER) && !has(SERIAL) => Self::Manufacturer,
            () if has(RADIO) && (is_number || has(ADDRESS)) => Self::Serial(Rank::Radio),
            () if has(SERIAL) || has(DEVICE) && (is_number || is_alone(DEVICE, &whole)) => Self::Serial(Rank::Meter),
            () if is_alone(NUMBER, &whole) || has(ADDRESS) => Self::Serial(Rank::Number),
            () => Self::Unknown,
        }
    }
}

/// Whether a heading is an entry of `list` and nothing else.
fn is_alone(list: &str, heading: &str) -> bool {
    list.split(' ').any(|part| part.trim_start_matches('=') == heading)
}
