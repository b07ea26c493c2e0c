//! All tests of this crate in one program, because each further one is linked once more.

mod actions;
mod allocations_mbus;
mod common;
mod conformance_cjt188;
mod conformance_mbus;
mod dialogues_cjt188;
mod dialogues_mbus;
mod dialogues_modbus;
mod fuzzed;
mod heartbeats;
mod history_mbus;
mod injected;
mod late_mbus;
mod profiles;
mod properties;
mod properties_cjt188;
mod properties_modbus;
mod records_mbus;
mod robust_cjt188;
mod robust_mbus;
mod scan;
mod search_mbus;
mod services_cjt188;
mod services_mbus;
mod slaves_mbus;
mod telnet;
