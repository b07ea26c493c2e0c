//! How the messages of the API are written as JSON: by serde, and where its own form would not do, with a helper of `src/api.rs`.

use heck::ToUpperCamelCase as _;
use protox::prost_reflect::{DescriptorPool, MethodDescriptor};

pub const PACKAGE: &str = "hearth.admin.v1";

/// Generated as numbers.
const ENUMS: [(&str, &str); 7] = [
    ("Node.role", "NodeRole"),
    ("Node.health", "NodeHealth"),
    ("DatabaseStatus.state", "database_status::State"),
    ("Problem.severity", "problem::Severity"),
    ("Line.phase", "line::Phase"),
    ("LineCondition.state", "line_condition::State"),
    ("TracePiece.direction", "trace_piece::Direction"),
];
const BYTES: [&str; 4] = ["Reading.raw", "BillReading.raw", "Issuer.logo", "TracePiece.data"];
/// Written as an empty message where absent, so that programs always find its fields.
pub const NEVER_NULL: [&str; 5] =
    ["Run.totals", "StatusReply.lines", "StatusReply.database", "StatusReply.commands", "LedgerSummaryReply.total"];
/// Their fields stand beside those of the message, which count where both have one: a meter has the schedule that it follows, and its
/// line's labels too.
pub const INLINE: [&str; 2] = ["Line.spec", "Meter.spec"];
/// Left out where absent. Only a single line that listens has it, and lists get no column for it.
pub const OMITTED_IF_ABSENT: [&str; 1] = ["Line.messages"];
/// For the nodes themselves; people are told by the problems of a status.
pub const LEFT_OUT: [&str; 19] = [
    "StatusReply.state_digest",
    "DatabaseStatus.is_clear_text",
    "NodeReport.stopping",
    "NodeReport.unknown_units",
    "NodeReport.contested_units",
    "NodeReport.spool_level",
    "NodeReport.spool_percent",
    "NodeReport.spool_max_bytes",
    "NodeReport.slots_passed_over",
    "NodeReport.spool_damaged",
    "NodeReport.certificate_hosts",
    "NodeReport.certificate_signed_by",
    "NodeReport.logins_refused",
    "NodeReport.open_files_max",
    "NodeReport.lines_open_max",
    "NodeReport.alarm_settings",
    "NodeReport.has_backups_on_own_disk",
    "NodeReport.backups",
    "NodeReport.public_certificate",
];
/// A stream of these is a file, whose bytes are in the field `data`.
const FILE_PARTS: [&str; 2] = ["ListPart", "BackupPart"];

/// A call whose name begins with one of these only reads, and so answers GET.
const READING_VERBS: [&str; 6] = ["Explain", "Export", "Find", "Get", "List", "Watch"];
/// The other calls that only read. Those that take a file are left out, since no query holds one.
const READING_CALLS: [&str; 20] = [
    "Access/WhoAmI",
    "Billing/CheckRun",
    "Cluster/Status",
    "Delivery/PreviewMessage",
    "Delivery/PrintMailing",
    "Fleet/CheckCloud",
    "Heat/Compare",
    "Ledger/Recent",
    "Ledger/Summary",
    "Ledger/Unread",
    "Lines/Trace",
    "Plant/Upcoming",
    "Radio/Decode",
    "Readings/Feed",
    "Readings/Series",
    "Reports/Bill",
    "Reports/Day",
    "Workbooks/Bill",
    "Workbooks/Commands",
    "Workbooks/Readings",
];

pub fn derive(config: &mut prost_build::Config) {
    let helper = |name: &str| format!("serialize_with = \"crate::json::{name}\"");
    let enums = ENUMS.map(|(field, name)| (field, helper(&format!("enum_name::<{name}, _>"))));
    let bytes = BYTES.map(|field| (field, helper("hex")));
    let never_null = NEVER_NULL.map(|field| (field, helper("or_empty")));
    let inline = INLINE.map(|field| (field, format!("flatten, {}", helper("or_empty"))));
    let omitted = OMITTED_IF_ABSENT.map(|field| (field, "skip_serializing_if = \"Option::is_none\"".to_owned()));
    let left_out = LEFT_OUT.map(|field| (field, "skip".to_owned()));
    let fields = enums.into_iter().chain(bytes).chain(never_null).chain(inline).chain(omitted).chain(left_out);
    config
        .type_attribute(format!(".{PACKAGE}"), "#[derive(::serde::Serialize)]")
        .enum_attribute(format!(".{PACKAGE}"), "#[serde(rename_all = \"snake_case\")]");
    for (field, attribute) in fields {
        config.field_attribute(format!(".{PACKAGE}.{field}"), format!("#[serde({attribute})]"));
    }
}

/// The calls of the public API.
pub fn methods(pool: &DescriptorPool) -> Vec<MethodDescriptor> {
    let services = pool.services().filter(|service| service.package_name() == PACKAGE);
    services.flat_map(|service| Vec::from_iter(service.methods())).collect()
}

pub fn returns_file(method: &MethodDescriptor) -> bool {
    FILE_PARTS.contains(&method.output().name())
}

/// `Service/Method`
fn name(method: &MethodDescriptor) -> String {
    format!("{}/{}", method.parent_service().name(), method.name())
}

pub fn only_reads(method: &MethodDescriptor) -> bool {
    READING_VERBS.iter().any(|verb| method.name().starts_with(verb)) || READING_CALLS.contains(&name(method).as_str())
}

/// The table of `src/json_calls.rs`.
pub fn calls(pool: &DescriptorPool) -> String {
    let call = |method: &MethodDescriptor| {
        let name = name(method);
        let only_reads = only_reads(method);
        let request = method.input().full_name().to_owned();
        let reply = format!("admin::{}", method.output().name().to_upper_camel_case());
        let reply = if returns_file(method) {
            format!("Reply::File(|bytes| Ok({reply}::decode(bytes)?.data))")
        } else if method.is_server_streaming() {
            format!("Reply::Stream(json::<{reply}>)")
        } else {
            format!("Reply::Message(json::<{reply}>)")
        };
        format!("JsonCall {{ name: {name:?}, request: {request:?}, reply: {reply}, only_reads: {only_reads} }},\n")
    };
    format!("[{}]", methods(pool).iter().map(call).collect::<String>())
}
