//! The hearth daemon and its command line.

mod admin;
mod backup;
mod caller;
mod capacity;
mod change_marks;
mod cli;
mod clock;
mod cloud;
mod cluster;
mod codes;
mod condition;
mod config;
mod csv_writer;
mod daemon;
mod dialin;
mod disk;
mod encoding;
mod format1;
mod handover;
mod http_client;
mod import_columns;
mod leader;
mod lists;
mod metrics;
mod mysql;
mod notify;
mod open_files;
mod openid;
mod polling;
mod profiles;
mod redecode;
mod scan;
mod sentences;
mod spool;
mod status;
mod table;
mod timetable;
mod tls;
mod token;
mod trace;

fn main() -> std::process::ExitCode {
    cli::run()
}
