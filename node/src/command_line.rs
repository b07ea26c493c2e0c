//! The commands and their arguments.

use clap::{Parser, Subcommand};
use cli::{
    account, alarm, audit, authority, billing, calendar, command, completion, context, cost, decode, demo, finding,
    fleet, heat, home, household, issuer, ledger, line, login, mail, meter, node, profile, reading, report, scan,
    schedule, status, tariff, token, top, user,
};
use client::Global;

use crate::local::{archive, backup, bench, config_file, convert, database, doctor, join, recover, serve, setup, up};

const AFTER_HELP: &str = "\
Exit codes:
  0  done
  1  refused or failed; with `hearth status`: there is a critical problem; with --wait: the command did not succeed
  2  usage error
  3  the cluster cannot be reached or has no leader, or its database cannot be read; nothing was changed
  4  the outcome of the change is unknown: check before you retry
  78 `hearth serve`: this node was removed from its cluster, was left out by a recovery, is a clone, or has lost log entries

Output:
  Results go to stdout, everything else to stderr.
  -o table  is for people, and may change with any release; -o wide has more columns.
  -o json   is for programs, and is stable. Fields have their names in the proto files (snake_case), enums are words in lower
            case, times are Unix milliseconds in UTC, bytes are hex digits. A list is an object with one array; a stream has one
            object per line. -o yaml has the same fields.
  -o csv    has the same fields as JSON in columns, and one row for each item (RFC 4180). Values of meters have a column for
            each quantity with its unit, such as energy [J]; labels are one column.";

/// Clustered head-end system for heat meters
#[derive(Debug, Parser)]
#[command(name = "hearth", version = env!("HEARTH_VERSION"), after_long_help = AFTER_HELP, propagate_version = true)]
pub struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    Up(up::Args),
    /// Show and change the settings of the cluster; write or check the file of a node
    #[command(subcommand)]
    Config(config_file::Command),
    Doctor(doctor::Args),
    /// Create a new cluster, with this machine as its first node
    Init(setup::Init),
    Serve(serve::Args),
    /// Join this machine to an existing cluster
    Join(join::Join),
    Convert(convert::Args),
    /// Log in to a cluster, and make it the current context
    Login(login::Args),
    /// Log out, and remove the context
    Logout,
    /// List, add and switch between clusters
    #[command(subcommand)]
    Context(context::Command),
    /// Manage users, roles and areas; change your password
    #[command(subcommand)]
    User(user::Command),
    /// Create, list and revoke API tokens and join tokens
    #[command(subcommand)]
    Token(token::Command),
    Audit(audit::Args),
    /// Create, verify and restore backups of the whole plant
    #[command(subcommand)]
    Backup(backup::Command),
    Recover(recover::Args),
    /// Show or rotate the certificate authority (CA)
    #[command(subcommand)]
    Authority(authority::Command),
    /// Verify the archive of old readings
    #[command(subcommand)]
    Archive(archive::Command),
    /// Dump, restore, move, verify or take over the database; resume after a restore, accept a loss, approve a large deletion
    #[command(subcommand)]
    Database(database::Command),
    /// Run a demo cluster with simulated meters on this machine
    Demo(demo::Args),
    /// Show the cluster's health, with problems and remedies
    Status(status::Args),
    Top(top::Args),
    #[command(hide = true)]
    Picture(top::PictureArgs),
    /// List, drain, resume and remove nodes; transfer leadership; launch and retire cloud nodes
    #[command(subcommand)]
    Node(node::Command),
    /// Configure and inspect the autoscaling of cloud nodes
    #[command(subcommand)]
    Fleet(fleet::Command),
    /// Check the OpenStack configuration
    #[command(subcommand)]
    Cloud(fleet::CloudCommand),
    /// Import, export, change, list, show, remove, watch and trace lines (serial ports, gateways and DTUs)
    #[command(subcommand)]
    Line(line::Command),
    /// Import, export, change, list, show, remove, enable, disable, exchange and assign meters
    #[command(subcommand)]
    Meter(meter::Command),
    /// Set up meters that push: list what is heard, add keys, create delivery tokens, watch gateways
    #[command(subcommand, after_long_help = cli::radio::AFTER_HELP)]
    Radio(cli::radio::Command),
    /// List, acknowledge and silence alarms; test notifications
    #[command(subcommand, after_long_help = alarm::AFTER_HELP)]
    Alarm(alarm::Command),
    /// Show the network now, and the heat of places and meters: energy, temperatures, cooling
    #[command(subcommand, after_long_help = heat::AFTER_HELP)]
    Heat(heat::Command),
    /// List, show, acknowledge and export findings: what to fix first
    #[command(subcommand, after_long_help = finding::AFTER_HELP)]
    Finding(finding::Command),
    /// Set when meters are read, and show when they are read next
    #[command(subcommand)]
    Schedule(schedule::Command),
    /// Show or set the plant's time zone and heating seasons
    #[command(subcommand)]
    Calendar(calendar::Command),
    /// List, watch and export readings, or fetch the new ones; enter, correct and void them
    #[command(subcommand)]
    Reading(reading::Command),
    /// Push readings to a webhook, an MQTT broker or a folder
    #[command(subcommand, after_long_help = cli::outlet::AFTER_HELP)]
    Outlet(cli::outlet::Command),
    /// Show read rates by group, and the meters that were not read
    #[command(after_long_help = ledger::AFTER_HELP)]
    Ledger(ledger::Args),
    /// Write a bill or a daily reading report
    #[command(subcommand)]
    Report(report::Command),
    /// Draft, review, issue, correct, explain and export billing runs; import histories
    #[command(subcommand, after_long_help = billing::AFTER_HELP)]
    Billing(billing::Command),
    /// Find a caller's home, and show why it is cold
    #[command(subcommand)]
    Home(home::Command),
    /// Set and list the accounts and floor areas of households
    #[command(subcommand)]
    Household(household::Command),
    /// Rename a building, a flat or another place
    #[command(subcommand)]
    Place(cli::place::Command),
    /// Set, list and remove tariffs
    #[command(subcommand)]
    Tariff(tariff::Command),
    /// Set, list and remove the costs of buildings that their homes share
    #[command(subcommand)]
    Cost(cost::Command),
    /// Set the addresses and advances of accounts, manage their links, and erase former tenants
    #[command(subcommand)]
    Account(account::Command),
    /// Set, list and remove who issues statements
    #[command(subcommand)]
    Issuer(issuer::Command),
    /// Send statements and monthly information to residents, and print the rest
    #[command(subcommand, after_long_help = mail::AFTER_HELP)]
    Mail(mail::Command),
    /// Read meters now, move their valves, set their clocks
    #[command(subcommand)]
    Command(command::Command),
    /// Discover the meters on a line
    #[command(after_long_help = scan::AFTER_HELP)]
    Scan(scan::Args),
    /// Scan a line or read one meter, and show the values; needs no cluster
    #[command(after_long_help = cli::read::AFTER_HELP)]
    Read(cli::read::Args),
    /// Decode a telegram; needs no cluster
    Decode(decode::Args),
    Completions(completion::Completions),
    #[command(hide = true)]
    Man(completion::Man),
    /// Prepare a node for a measurement
    #[command(hide = true)]
    Bench(bench::Args),
    /// List, check, add and remove meter profiles
    #[command(subcommand)]
    Profile(profile::Command),
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use client::output::Format;

    use super::*;

    #[test]
    fn the_command_line_is_valid() {
        Cli::command().debug_assert();
    }

    #[test]
    fn several_nodes_may_be_given_after_any_command() {
        let cli = Cli::try_parse_from(["hearth", "line", "list", "--at", "a:1,b:2", "-o", "json"]).expect("valid");
        assert_eq!(cli.global.at, ["a:1", "b:2"]);
        assert_eq!(cli.global.output, Format::Json);
    }

    #[test]
    fn the_help_documents_every_exit_code() {
        let help = Cli::command().render_long_help().to_string();
        for code in ["\n  0  ", "\n  1  ", "\n  2  ", "\n  3  ", "\n  4  "] {
            assert!(help.contains(code), "{code:?} is not in the help");
        }
    }

    #[test]
    fn an_unknown_output_format_is_an_error_of_the_command_line() {
        let refused = Cli::try_parse_from(["hearth", "status", "-o", "xml"]).expect_err("no such output");
        assert_eq!(refused.exit_code(), 2);
    }
}
