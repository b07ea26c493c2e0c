//! Answers for tests: the status of a cluster with problems, and one of every answer with all its fields.

use api_messages::admin as api;

const NOW: u64 = 1_767_225_600_000;

pub fn status() -> api::StatusReply {
    let database = api::DatabaseStatus {
        state: api::database_status::State::Unreachable.into(),
        endpoint: "db:3306/hearth".to_owned(),
        error: "connection refused".to_owned(),
        rows_written: 123_456,
        last_commit_at: NOW - 75_000,
        rows_rejected: 0,
        writer: "bulk".to_owned(),
        writing_since: 0,
        other_cluster: String::new(),
        is_held: false,
        is_clear_text: false,
        retention: None,
    };
    let counts = api::MeterCounts {
        known: 2_000,
        read: 1_984,
        silent: 16,
        today_slots: 96_000,
        today_read: 95_233,
        today_since: NOW - 8 * 3_600_000,
    };
    api::StatusReply {
        authorities: String::new(),
        feature_level: 3,
        backup_at: NOW - 7_200_000,
        state_digest: String::new(),
        cluster_id: "6f2a".to_owned(),
        cluster_name: "demo".to_owned(),
        answered_by: 1,
        leader: 1,
        term: 3,
        applied_index: 1234,
        nodes: nodes(),
        lines: Some(api::LineCounts { total: 100, held: 98, moving: 1, orphaned: 1 }),
        meters: 2_000,
        database: Some(database),
        commands: Some(api::CommandCounts { queued: 1, running: 2, ended: 3 }),
        problems: problems(),
        ledger: Some(api::LedgerStatus { horizon: NOW - 135_000, held_by: 3, marked: 7, ..Default::default() }),
        at: NOW,
        reading: Some(api::MetersStatus { counts: Some(counts), silent: 16, ..Default::default() }),
        events: vec![api::Event {
            at: NOW - 6_000,
            text: "node 3 (c) is dead: 33 lines move".to_owned(),
            ..Default::default()
        }],
    }
}

fn nodes() -> Vec<api::Node> {
    use api::{NodeHealth as Health, NodeRole as Role};
    let mut first = node(1, "a", Role::Leader, Health::Alive, 34);
    first.labels = [("site".to_owned(), "north".to_owned())].into();
    let mut third = node(3, "c", Role::Voter, Health::Dead, 31);
    (third.heard_ms_ago, third.report) = (Some(6_200), None);
    vec![first, node(2, "b", Role::Voter, Health::Alive, 33), third]
}

fn node(id: u64, name: &str, role: api::NodeRole, health: api::NodeHealth, lines_held: u32) -> api::Node {
    let report = api::NodeReport {
        public_certificate: None,
        units_connected: 1,
        unknown_units: vec![api::UnknownUnit {
            unit: "00012345".to_owned(),
            peer: "10.0.0.9:40000".to_owned(),
            at: 1_700_000_000_000,
            calls: 3,
        }],
        contested_units: Vec::new(),
        stopping: false,
        exchanges: 12_000 + id,
        readings_accepted: 11_000 + id,
        readings_missed: 4,
        spool_records: 40 * id,
        spool_bytes: 8_000,
        oldest_spooled_at: NOW - 75_000,
        lines_open: u64::from(lines_held),
        lines_down: 0,
        clock_offset_ms: 3 - 5 * i64::from(id == 2),
        version: "0.1.0".to_owned(),
        resident_bytes: 50_000_000,
        started_at: NOW - 3_600_000,
        spool_level: 0,
        spool_percent: 0,
        spool_max_bytes: 1 << 36,
        slots_passed_over: 0,
        meters: None,
        spool_damaged: 0,
        open_files_max: 1_048_576,
        lines_open_max: 500_000,
        clocks_alike: 0,
        lines_busy_permille: 0,
        clocks_ahead_minutes: 0,
        certificate_ends_at: 1_783_000_000_000,
        certificate_hosts: Vec::new(),
        certificate_signed_by: String::new(),
        logins_refused: 0,
        feature_level: 3,
        backup_at: 22,
        backup_error: String::new(),
        has_backups_on_own_disk: false,
        backups: None,
        disk_free_bytes: Some(23),
        disk_daily_bytes: 25,
        alarm_settings: String::new(),
        settings_error: String::new(),
        ignored_setting: String::new(),
        ignored_profile_file: String::new(),
        log_stalled_ms: 24,
    };
    api::Node {
        id,
        name: name.to_owned(),
        address: format!("{name}:7400"),
        role: role.into(),
        health: health.into(),
        draining: false,
        lines_held,
        heard_ms_ago: Some(120),
        report: Some(report),
        labels: Default::default(),
    }
}

fn problems() -> Vec<api::Problem> {
    let problem = |severity: api::problem::Severity, what: &str, remedy: &str| api::Problem {
        severity: severity.into(),
        what: what.to_owned(),
        remedy: remedy.to_owned(),
        ..Default::default()
    };
    vec![
        problem(
            api::problem::Severity::Critical,
            "the database db:3306/hearth cannot be reached: connection refused",
            "start it or repair the network to it; readings stay in the spools until then",
        ),
        problem(
            api::problem::Severity::Warning,
            "2 of 3 voters are alive, 2 are needed: none may fail any more",
            "start the voters that are down, or add nodes",
        ),
    ]
}

/// One of every answer, with a value in every field, so that none can be forgotten.
pub struct FullAnswers {
    pub status: api::StatusReply,
    pub line: api::Line,
    pub meter: api::Meter,
    pub calendar: api::Calendar,
    pub policy: api::SchedulePolicy,
    pub schedule_effect: api::ScheduleEffect,
    pub upcoming: api::UpcomingReply,
    pub import: api::ImportReply,
    pub reading: api::Reading,
    pub ledger: api::LedgerSummaryReply,
    pub unread: api::Unread,
    pub command: api::Command,
    pub batch: api::Batch,
    pub alarm: api::Alarm,
    pub silence: api::AlarmSilence,
    pub alarm_test: api::TestAlarmsReply,
}

fn text(text: &str) -> String {
    text.to_owned()
}

fn pair(name: &str, value: &str) -> std::collections::HashMap<String, String> {
    [(text(name), text(value))].into()
}

impl FullAnswers {
    pub fn sample() -> Self {
        Self {
            status: full_status(),
            line: full_line(),
            meter: full_meter(),
            calendar: api::Calendar {
                etag: "1f0c5e9a77b2d413".into(),
                zone: text("Asia/Shanghai"),
                season: text("11-15..03-15"),
                seasons: vec![api::SeasonOf { year: 2026, days: text("2026-11-01..2027-04-05") }],
                is_zone_default: false,
            },
            policy: api::SchedulePolicy {
                etag: "2f0c5e9a77b2d413".into(),
                name: text("bills"),
                rank: 1,
                selector: text("station=S1"),
                schedule: text("daily 00:00"),
                selected: 2,
                following: 3,
            },
            schedule_effect: api::ScheduleEffect {
                meters_changed: 1,
                meters: 2,
                own_schedule: 3,
                own_schedule_examples: vec![text("m1")],
            },
            upcoming: api::UpcomingReply {
                schedule: text("daily 00:00"),
                schedule_by: text("policy bills"),
                zone: text("Asia/Shanghai"),
                disabled: true,
                slots: vec![api::UpcomingSlot {
                    begin: 1,
                    end: 2,
                    on_time_until: 3,
                    priority: text("high"),
                    freeze: text("day"),
                }],
            },
            import: api::ImportReply {
                created: 1,
                updated: 2,
                unchanged: 3,
                errors: vec![api::RowError {
                    row: 4,
                    column: text("baud"),
                    message: text("is wrong"),
                    code: text("baud-unusual"),
                    parameters: [(text("baud"), text("7"))].into(),
                    sheet: text("S"),
                }],
                warnings: vec![api::RowWarning {
                    row: 5,
                    message: text("is slow"),
                    code: text("line-too-slow"),
                    parameters: [(text("line"), text("l1"))].into(),
                    sheet: text("S"),
                }],
                changes: vec![api::RowChange {
                    row: 6,
                    sheet: text("S"),
                    name: text("m1"),
                    created: true,
                    fields: vec![api::FieldChange { column: text("unit"), before: text("1"), after: text("2") }],
                }],
                plan: text("5f3a9c21"),
            },
            reading: full_reading(),
            ledger: api::LedgerSummaryReply {
                counted_at: 0,
                groups: vec![full_group()],
                group_count: 1,
                total: Some(full_group()),
                horizon: 1,
                begins: 2,
                zone: text("UTC"),
            },
            unread: api::Unread {
                meter_id: 1,
                meter: text("m1"),
                line: text("l1"),
                reason: text("no-answer"),
                slots: 2,
                first: 3,
                last: 4,
                last_read: 5,
            },
            command: api::Command {
                id: 1,
                meter: text("m1"),
                line_id: 2,
                action: text("read-now"),
                requested_at: 3,
                deadline: 4,
                key: text("k"),
                state: text("verified"),
                detail: text("done"),
                history: vec![api::Transition { at: 5, state: text("running"), detail: text("d"), node: 6, epoch: 7 }],
                asked_by: text("li"),
                batch: 8,
                advice: Some(api::Advice {
                    text: text("t"),
                    code: text("no-data"),
                    parameters: [(text("address"), text("5"))].into(),
                }),
                replaced: 9,
                hold: text("paused"),
            },
            batch: api::Batch {
                id: 1,
                action: text("valve-close"),
                selector: text("station=S1"),
                asked_by: text("li"),
                asked_at: 2,
                meters: 3,
                interval_ms: 4,
                paused_at: 5,
                states: [(text("verified"), 3)].into(),
                replaced: 6,
                hold: text("approval"),
            },
            alarm: api::Alarm {
                number: 1,
                state: text("ended"),
                severity: text("critical"),
                code: text("line-silent"),
                parameters: pair("line", "l1"),
                what: text("line l1 is silent"),
                remedy: text("repair it"),
                since: 2,
                opened_at: 3,
                ended_at: 4,
                part_of: text("node 3 is silent"),
                place: pair("station", "S1"),
                acknowledged_at: 5,
                acknowledged_by: text("li"),
                note: text("drives there"),
                silenced_until: 6,
            },
            silence: api::AlarmSilence {
                number: 1,
                code: text("line-silent"),
                selector: text("station=S1"),
                until: 2,
                reason: text("new pipes"),
                by: text("li"),
                made_at: 3,
            },
            alarm_test: api::TestAlarmsReply {
                node: 1,
                channels: vec![api::AlarmTest {
                    channel: text("mqtt"),
                    receiver: text("b:1"),
                    error: text("refused"),
                    answer: text("MQTT 5"),
                }],
            },
        }
    }
}

fn full_status() -> api::StatusReply {
    let parameters = pair("node", "3");
    let database = api::DatabaseStatus {
        state: api::database_status::State::Stalled.into(),
        endpoint: text("db:3306"),
        error: text("locked"),
        rows_written: 1,
        last_commit_at: 2,
        rows_rejected: 3,
        writer: text("bulk"),
        writing_since: 4,
        other_cluster: text("other"),
        is_held: true,
        is_clear_text: true,
        retention: Some(api::RetentionStatus {
            clock_ahead_ms: 5,
            held: vec![api::Deletion { setting: text("mysql.retention"), from: 6, before: 7 }],
            archive_error: text("the bucket is gone"),
            has_archived_days: true,
            daily_bytes: 8,
            free_bytes: Some(9),
        }),
    };
    let counts = full_counts();
    let cause = api::Silence {
        code: text("line-silent"),
        parameters: parameters.clone(),
        meters: 1,
        lines: 2,
        since: 3,
        subject: text("line l1"),
        why: text("unreachable"),
        remedy: text("repair it"),
        examples: vec![text("m1")],
    };
    let problem = api::Problem {
        severity: api::problem::Severity::Critical.into(),
        what: text("it is dead"),
        remedy: text("start it"),
        code: text("node-dead"),
        parameters: parameters.clone(),
    };
    api::StatusReply {
        feature_level: 3,
        backup_at: 25,
        authorities: text("PEM"),
        cluster_id: text("6f2a"),
        cluster_name: text("demo"),
        answered_by: 1,
        leader: 2,
        term: 3,
        applied_index: 4,
        nodes: vec![full_node()],
        lines: Some(api::LineCounts { total: 1, held: 2, moving: 3, orphaned: 4 }),
        meters: 5,
        database: Some(database),
        commands: Some(api::CommandCounts { queued: 1, running: 2, ended: 3 }),
        problems: vec![problem],
        at: 6,
        events: vec![api::Event { at: 7, text: text("it died"), code: text("node-dead"), parameters }],
        state_digest: text("abcd"),
        ledger: Some(api::LedgerStatus { horizon: 1, unaccounted: 2, held_by: 3, error: text("slow"), marked: 4 }),
        reading: Some(api::MetersStatus {
            counts: Some(counts),
            causes: vec![cause.clone()],
            silent: 8,
            pushing: 9,
            all_causes: vec![cause],
            all_silent: 8,
            pushing_read: 9,
        }),
    }
}

fn full_counts() -> api::MeterCounts {
    api::MeterCounts { known: 1, read: 2, silent: 3, today_slots: 4, today_read: 5, today_since: 6 }
}

fn full_node() -> api::Node {
    let unit = api::UnknownUnit { unit: text("0001"), peer: text("10.0.0.9:1"), at: 1, calls: 2 };
    let report = api::NodeReport {
        public_certificate: None,
        exchanges: 1,
        readings_accepted: 2,
        readings_missed: 3,
        spool_records: 4,
        spool_bytes: 5,
        oldest_spooled_at: 6,
        lines_open: 7,
        lines_down: 8,
        clock_offset_ms: -9,
        version: text("0.1.0"),
        resident_bytes: 10,
        started_at: 11,
        stopping: true,
        units_connected: 12,
        unknown_units: vec![unit.clone()],
        contested_units: vec![unit],
        spool_level: 13,
        spool_percent: 14,
        spool_max_bytes: 15,
        slots_passed_over: 16,
        meters: Some(full_counts()),
        spool_damaged: 17,
        open_files_max: 18,
        lines_open_max: 19,
        clocks_alike: 20,
        lines_busy_permille: 12_500,
        clocks_ahead_minutes: -21,
        certificate_ends_at: 1_783_000_000_000,
        certificate_hosts: Vec::new(),
        certificate_signed_by: String::new(),
        logins_refused: 0,
        feature_level: 3,
        backup_at: 22,
        backup_error: String::new(),
        has_backups_on_own_disk: false,
        backups: None,
        disk_free_bytes: Some(23),
        disk_daily_bytes: 25,
        alarm_settings: String::new(),
        settings_error: String::new(),
        ignored_setting: String::new(),
        ignored_profile_file: String::new(),
        log_stalled_ms: 24,
    };
    api::Node {
        id: 1,
        name: text("a"),
        address: text("a:7400"),
        role: api::NodeRole::Learner.into(),
        health: api::NodeHealth::Suspect.into(),
        draining: true,
        lines_held: 2,
        heard_ms_ago: Some(3),
        report: Some(report),
        labels: pair("site", "north"),
    }
}

fn full_line() -> api::Line {
    let spec = api::LineSpec {
        name: text("l1"),
        endpoint: text("tcp://gw:4001"),
        baud: 1,
        parity: text("even"),
        stop_bits: 2,
        extra_answer_ms: 2,
        repeats: Some(3),
        requires: pair("site", "north"),
        schedule: text("daily 00:00"),
        labels: pair("station", "S1"),
    };
    let condition = api::LineCondition {
        state: api::line_condition::State::Down.into(),
        code: text("unreachable"),
        why: text("no route"),
        since: 1,
        answered_at: 2,
        answered_by: 3,
        answered_by_name: text("m1"),
        known: 4,
        silent: 5,
    };
    api::Line {
        etag: "3f0c5e9a77b2d413".into(),
        listens: false,
        source: String::new(),
        id: 1,
        spec: Some(spec),
        epoch: 2,
        phase: api::line::Phase::Revoking.into(),
        node: 3,
        to: 4,
        since: 5,
        why: text("balance"),
        meters: 6,
        load_permille: Some(7),
        messages: None,
        condition: Some(condition),
        why_code: text("balanced"),
        why_parameters: [(text("node"), text("1"))].into(),
    }
}

fn full_meter() -> api::Meter {
    let spec = api::MeterSpec {
        name: text("m1"),
        line: text("l1"),
        dialect: text("mbus"),
        address: text("7"),
        profile: text("mbus-generic"),
        interval_s: 1,
        offset_s: 2,
        disabled: true,
        schedule: text("its own schedule"),
        labels: pair("building", "its own label"),
        identity: text("12345678"),
    };
    api::Meter {
        etag: "4f0c5e9a77b2d413".into(),
        id: 1,
        spec: Some(spec),
        line_id: 2,
        node: 3,
        schedule: text("daily 00:00"),
        schedule_by: text("line"),
        labels: pair("station", "S1"),
    }
}

fn full_reading() -> api::Reading {
    api::Reading {
        points: Vec::new(),
        due_date: String::new(),
        meter_id: 1,
        meter: text("m1"),
        slot: 2,
        kind: text("scheduled"),
        read_at: 3,
        booked_at: 2,
        node: 4,
        values: vec![api::Value { quantity: text("energy"), value: -5, unit: text("J") }],
        meter_time: text("2026-11-23T10:00:01"),
        valve: text("open"),
        quality: 6,
        raw: vec![0x68, 0x0f, 0xff],
        missed: text("no-answer"),
        doubts: vec![text("jump")],
        identity: text("12345678"),
    }
}

fn full_group() -> api::LedgerGroup {
    api::LedgerGroup {
        names: vec![text("north")],
        due: 1,
        on_time: 2,
        late: 3,
        backfilled: 4,
        missed: 5,
        waiting: 6,
        open: 7,
        unaccounted: 8,
        read: 9,
        closed: 22,
        success_percent: Some(40.9),
    }
}
