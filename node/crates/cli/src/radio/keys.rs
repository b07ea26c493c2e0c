//! `hearth radio key`. No key stands on the command line, where everybody on the machine could see it.

use std::path::{Path, PathBuf};

use api_messages::admin as api;
use client::failure::Failure;
use client::output::{self, List, Out};
use client::session::{PAGE_ROWS, Session, all_pages};
use client::{json, secret};
use message_codes::counted;

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Add a key for one meter, a manufacturer or a source
    Add {
        #[command(flatten)]
        scope: Scope,
        /// File with the key; - is standard input. By default it is asked for
        #[arg(long, value_name = "FILE")]
        key_file: Option<PathBuf>,
    },
    /// Add the keys of a supplier's list (CSV, XLSX, XLS, ODS) or of a Kamstrup KEM file
    Import {
        file: PathBuf,
        /// File with the password of a KEM file; - is standard input
        #[arg(long, value_name = "FILE")]
        password_file: Option<PathBuf>,
        /// Count the keys, and add none
        #[arg(long)]
        dry_run: bool,
    },
    /// List whom there are keys for
    List {
        /// Only this meter's
        #[arg(default_value = "")]
        serial_number: String,
    },
    /// Remove the keys of one meter, a manufacturer or a source
    Remove {
        #[command(flatten)]
        scope: Scope,
    },
}

#[derive(Debug, clap::Args)]
#[group(required = true)]
pub struct Scope {
    /// The meter's serial number; it need not be registered
    serial_number: Option<String>,
    /// Three letters, such as KAM; without a serial number: all its meters
    #[arg(long)]
    manufacturer: Option<String>,
    /// All meters of this source
    #[arg(long, conflicts_with_all = ["serial_number", "manufacturer"])]
    line: Option<String>,
}

impl From<Scope> for api::KeyScope {
    fn from(scope: Scope) -> Self {
        let [serial_number, manufacturer, line] =
            [scope.serial_number, scope.manufacturer, scope.line].map(Option::unwrap_or_default);
        Self { serial_number, manufacturer, line }
    }
}

pub(super) async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Add { scope, key_file } => {
            let key = secret::read("the key", "--key-file", key_file.as_deref(), "key: ")?;
            let keys = vec![api::NewKey { scope: Some(scope.into()), key }];
            add(api::AddKeysRequest { keys, ..Default::default() }, session, out).await
        }
        Command::Import { file, password_file, dry_run } => {
            let password = password_file
                .map(|path| secret::read("the password", "--password-file", Some(&path), ""))
                .transpose()?;
            let request = api::AddKeysRequest {
                keys: Vec::new(),
                file: read(&file)?,
                password: password.unwrap_or_default(),
                dry_run,
            };
            add(request, session, out).await.map_err(|failure| match failure {
                Failure::Refused(why) => Failure::Refused(format!("{}: {why}", file.display())),
                Failure::Usage(why) => Failure::Usage(format!("{}: {why}", file.display())),
                other => other,
            })
        }
        Command::List { serial_number } => {
            let scopes = all_pages(async |page_token| {
                let request =
                    api::ListKeysRequest { serial_number: serial_number.clone(), limit: PAGE_ROWS, page_token };
                let reply = session.radio().list_keys(request).await.map_err(Failure::of_read)?.into_inner();
                Ok((reply.scopes, reply.next_page_token))
            });
            let scopes = scopes.await?;
            let blank = api::KeyCount { scope: Some(api::KeyScope::default()), ..Default::default() };
            out.list(&List { blank, ..List::of("scopes", &scopes) }, || text(&scopes))
        }
        Command::Remove { scope } => {
            let reply = session.radio().remove_keys(api::RemoveKeysRequest { scope: Some(scope.into()) }).await;
            let reply = reply.map_err(Failure::of_change)?.into_inner();
            out.item(|| json::message(&reply), || format!("{} removed", counted(reply.removed, "key")))
        }
    }
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    let file = base::bounded::read_file(path, lists::UPLOAD_LIMITS.file_mib << 20);
    file.map_err(|error| Failure::Refused(format!("{}: {error}", path.display())))
}

async fn add(request: api::AddKeysRequest, session: &Session, out: Out) -> Result<(), Failure> {
    let verb = if request.dry_run { "would be added" } else { "added" };
    let reply = session.radio().add_keys(request).await.map_err(Failure::of_change)?.into_inner();
    if reply.rows_without_key > 0 {
        eprintln!("{} of the file without a key", counted(reply.rows_without_key, "meter"));
    }
    out.item(
        || json::message(&reply),
        || format!("{} {verb}, {} known already", counted(reply.added, "key"), reply.unchanged),
    )
}

fn text(scopes: &[api::KeyCount]) -> String {
    let rows = scopes.iter().map(|count| {
        let api::KeyScope { serial_number, manufacturer, line } = count.scope.clone().unwrap_or_default();
        [serial_number, manufacturer, line, count.keys.to_string()]
    });
    output::table(["SERIAL NUMBER", "MAKER", "LINE", "KEYS"], &["KEYS"], rows)
}
