//! Settings of what people ask for: commands, scans, traces, and the console's service.

use std::time::Duration;

use bytesize::ByteSize;
use serde::{Deserialize, Serialize};
use url::Url;

use super::OpenId;
use super::check::WrongSetting;

settings! {
    /// Commands to meters.
    pub struct Commands {
        /// The deadline of a command that names none.
        deadline: Duration as "crate::durations" = Duration::from_secs(15 * 60),
        /// The longest deadline that a command may have. A paused command expires when it is this old.
        deadline_max: Duration as "crate::durations" = Duration::from_secs(7 * 24 * 3600),
        /// How long a valve may take to open or close before the command has failed.
        valve_travel: Duration as "crate::durations" = Duration::from_secs(90),
        /// How many downlinks a line publishes to The Things Stack in a minute, evenly spaced and at most 120. It ends a connection that exceeds its limit.
        downlinks_per_minute: u32 = 10,
        /// Closing a valve needs a reason (`--reason`). `hearth command rules` sets it, too.
        reason_to_close: bool = false,
        /// Closing a valve needs approval by a second person. `hearth command rules` sets it, too.
        second_person_to_close: bool = false,
    }
    unlisted {
        /// How often a valve's position is read while it moves.
        read_back_every: Duration as "crate::durations" = Duration::from_secs(1),
        /// How long ended commands stay in the replicated state, at least.
        keep_ended: Duration as "crate::durations" = Duration::from_secs(600),
    }
    fixed {
        /// How often one node tries a command that is safe to repeat.
        attempts: u32 = 5,
        /// Pause between attempts.
        attempt_pause: Duration = Duration::from_secs(2),
        /// The most open commands in the cluster.
        open_max: usize = 100_000,
    }
}

settings! {
    /// The API's limits, and the thresholds of the status.
    pub struct Admin {
        /// The most rows in one import request. Clients split longer files.
        import_rows: usize = 20_000,
        /// The most schedule policies. Each is compared with every meter that has no schedule of its own.
        policies: usize = 256,
        /// The most exports at once on this node. Each has a connection to the database.
        exports: usize = 2,
        /// The status is critical when more than this share of the meters is silent, percent, or every meter of a line.
        silent_percent: u64 = 5,
        /// The status warns when the oldest record in a spool is older than this.
        spool_age_warning: Duration as "crate::durations" = Duration::from_secs(60),
    }
    unlisted {
        /// The most rows in one part of an export.
        export_part_rows: usize = 1_000,
        /// An answer, such as an export, ends when whoever asked for it takes nothing for this long.
        export_patience: Duration as "crate::durations" = Duration::from_secs(5 * 60),
    }
    fixed {
        /// Rows of a page where the request names no number.
        page_rows: u32 = 100,
        /// The most rows of a page.
        page_rows_max: u32 = 10_000,
        /// The most overloaded lines that the status names.
        overloaded_shown: usize = 5,
        /// The most bytes in one part of an export.
        export_part_bytes: ByteSize = ByteSize::kib(512),
    }
}

settings! {
    /// Traces: the bytes on a line, live.
    pub struct Trace {
        /// The most traces at once on this node.
        listeners: usize = 16,
    }
    fixed {
        /// Pieces that wait for a slow listener; further ones are dropped and counted.
        queue: usize = 1_024,
    }
}

settings! {
    /// Scans: looking for meters on a line.
    pub struct Survey {
        /// The most scans at once on this node; one on each line.
        at_once: usize = 8,
        /// The longest that one scan may take.
        longest: Duration as "crate::durations" = Duration::from_secs(2 * 3600),
    }
    fixed {
        /// The most probes of one scan.
        probes: u32 = 20_000,
        /// Reports that wait for whoever asked for the scan; with this many, the scan pauses.
        queue: usize = 64,
    }
}

settings! {
    /// Logins and passwords.
    pub struct Access {
        /// How long a login is valid.
        login_life: Duration as "crate::durations" = Duration::from_secs(12 * 3600),
        /// The fewest characters of a password.
        password_length: usize = 10,
        /// The origins of other sites whose pages may call `/api/v1` with a token, such as `https://portal.example.com`; `*` is any.
        allowed_origins: Vec<String> = Vec::new(),
    }
    unlisted {
        /// How long the certificate of a node is valid. It is renewed after a third of this time.
        certificate_life: Duration as "crate::durations" = Duration::from_secs(90 * 24 * 3600),
        /// A section of its own.
        openid: OpenId = OpenId::default(),
    }
}

const ANY_ORIGIN: &str = "*";

impl Access {
    /// Whether a page with this value of the header `Origin` may call the API.
    pub fn allows_origin(&self, origin: &str) -> bool {
        self.allowed_origins.iter().any(|allowed| allowed == origin || allowed == ANY_ORIGIN)
    }

    /// Refuses an origin that is not written as browsers send it, since it would never match.
    pub(super) fn check_origins(&self) -> Result<(), WrongSetting> {
        let is_origin = |text: &str| Url::parse(text).is_ok_and(|url| url.origin().ascii_serialization() == text);
        let is_wrong = |text: &&String| *text != ANY_ORIGIN && (text.contains('*') || !is_origin(text));
        let remedy = "has to be * or an origin such as https://portal.example.com: in small letters, without a path or a default port";
        let wrong = self.allowed_origins.iter().find(is_wrong);
        wrong.map_or(Ok(()), |origin| Err(WrongSetting::new("access.allowed_origins", origin, remedy)))
    }
}
