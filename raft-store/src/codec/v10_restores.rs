//! What is in doubt after a restore, as states have it since version 10. Frozen.

use super::layout::{List, layout_struct};
use plant_state::restores;

layout_struct!(Restores = restores::Restores { last: Option<Restore>, links: Links });

layout_struct!(
    Restore = restores::Restore {
        saved_at: u64,
        at: u64,
        last_old_run: u64,
        is_acknowledged: bool,
        has_issued: bool,
        has_mailed: bool,
    }
);

layout_struct!(Links = restores::Links { series: u64, kept: List<u64>, suspended: List<u64> });
