//! Processes that the kernel kills when this program ends, however it ends.

use std::ffi::OsString;
use std::io;
use std::process::{Child, Command};
use std::sync::LazyLock;
use std::sync::mpsc::{Sender, channel};

type Order = (Command, Sender<io::Result<Child>>);

/// The command of `words`, for [`spawn`].
pub(super) fn ending_with_this_program(words: &[OsString]) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", "--"]).args(words);
    command
}

/// The parent-death signal comes when the starting thread ends, and a server may outlive the test that started it. So one
/// thread that never ends starts them all.
pub(super) fn spawn(command: Command) -> io::Result<Child> {
    static ORDERS: LazyLock<Sender<Order>> = LazyLock::new(|| {
        let (orders, received) = channel::<Order>();
        std::thread::spawn(move || received.into_iter().try_for_each(|(mut command, to)| to.send(command.spawn())));
        orders
    });
    let (to, child) = channel();
    ORDERS.send((command, to)).map_err(io::Error::other)?;
    child.recv().map_err(io::Error::other)?
}
