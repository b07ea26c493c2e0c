//! The profiles that are part of the program.
//!
//! A test holds that every file of `profiles/` is here.

macro_rules! files {
    ($($name:literal,)+) => { &[$(($name, include_str!(concat!("../../profiles/", $name)))),+] };
}

/// Each file by its name.
pub(super) const FILES: &[(&str, &str)] = files![
    "cjt188-ddf2.toml",
    "cjt188-ddf2-seconds.toml",
    "cjt188-generic.toml",
    "cjt188-haitong.toml",
    "cjt188-maker-1111.toml",
    "cjt188-maker-4259.toml",
    "cjt188-sanext-mono-cu.toml",
    "cjt188-water.toml",
    "mbus-allmess-cf50.toml",
    "mbus-apator-elf2-combined.toml",
    "mbus-axioma-qalcosonic-combined.toml",
    "mbus-bmeters-hydrocal-m3.toml",
    "mbus-bmeters-hydrocal-m4.toml",
    "mbus-diehl-sharky.toml",
    "mbus-diehl-sharky-combined.toml",
    "mbus-elster-f2.toml",
    "mbus-engelmann-sensostar-2c.toml",
    "mbus-engelmann-sensostar-combined.toml",
    "mbus-generic.toml",
    "mbus-itron-cf55.toml",
    "mbus-kamstrup-multical-302.toml",
    "mbus-kamstrup-multical-601.toml",
    "mbus-kamstrup-multical-603.toml",
    "mbus-kamstrup-multical-603-cooling.toml",
    "mbus-kamstrup-multical-combined.toml",
    "mbus-landis-gyr-ultraheat-t230.toml",
    "mbus-metrona-pollutherm.toml",
    "mbus-minol-minocal-c2.toml",
    "mbus-optical.toml",
    "mbus-sends-clear-text.toml",
    "mbus-sensus-pollusonic-2.toml",
    "mbus-sensus-pollustat.toml",
    "mbus-sensus-pollutherm.toml",
    "mbus-svm-f22.toml",
    "mbus-zenner-zelsius-combined.toml",
    "modbus-belimo-energy-valve-4.toml",
    "modbus-belimo-uk24mod.toml",
    "modbus-danfoss-ecl310.toml",
    "modbus-onicon-system-10.toml",
    "modbus-samson-trovis.toml",
    "modbus-tuf-2000m.toml",
];

/// The same of LoRaWAN devices.
pub(super) const LORAWAN: &[(&str, &str)] = files![
    "lorawan-axioma-e3.toml",
    "lorawan-axioma-w1.toml",
    "lorawan-browan-tbhh100.toml",
    "lorawan-dragino-lht65.toml",
    "lorawan-elsys.toml",
    "lorawan-elvaco-cma11l.toml",
    "lorawan-elvaco-cmi41xx.toml",
    "lorawan-gwf-rcm.toml",
    "lorawan-integra-aquastream.toml",
    "lorawan-kamstrup.toml",
    "lorawan-mclimate-ht.toml",
    "lorawan-mclimate-vicki.toml",
    "lorawan-micropelt-mlr003.toml",
    "lorawan-milesight-am100.toml",
    "lorawan-milesight-wt101.toml",
    "lorawan-oms.toml",
    "lorawan-quandify-cubicmeter.toml",
    "lorawan-sensus-pollutherm.toml",
    "lorawan-sontex-878.toml",
    "lorawan-sontex-supercal.toml",
    "lorawan-sontex-supercal5.toml",
    "lorawan-zenner-water.toml",
];
