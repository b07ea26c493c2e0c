//! Notes in the ledger when the simulator itself did not run. What arrived meanwhile is stamped too late, and in any order.

use std::sync::Arc;
use std::time::Duration;

use crate::clock::Stamp;
use crate::ledger::{Event, Ledger};

const TICK: Duration = Duration::from_millis(100);
/// A shorter pause makes no request time out.
const STALL: Duration = Duration::from_millis(300);

/// Never ends.
pub async fn watch(ledger: Arc<Ledger>) {
    let mut since = Stamp::now();
    loop {
        tokio::time::sleep(TICK).await;
        let at = Stamp::now();
        if at > since.after(STALL) {
            ledger.write(Event::Stall { since, at });
        }
        since = at;
    }
}
