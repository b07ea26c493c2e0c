//! A gateway with two meters that hearth is not told of, for a first line of one's own.

use std::path::Path;

use anyhow::Result;

use super::events::EventLog;
use crate::field::Field;
use crate::field::config::Config;

const FIELD: &str = r#"
dir = "spare"

[[line]]
name = "spare"
kind = "tcp"
meter = [
    { name = "left", dialect = "mbus", address = "123456780D130104" },
    { name = "right", dialect = "mbus", address = "876543210D130104" },
]
"#;

/// Its record is apart from the town's, so its meters may get any name.
pub(super) async fn open(dir: &Path, events: &EventLog) -> Result<Field> {
    let config: Config = toml::from_str(FIELD)?;
    let field = Field::open(&Config { dir: dir.join(&config.dir), ..config }.completed()?).await?;
    for endpoint in field.endpoints() {
        let address = endpoint.trim_start_matches("tcp://");
        let text = format!("a spare gateway is at {address}");
        events.add_with_command(&text, &format!("hearth read {address}"));
        events.keep_essential(text);
    }
    Ok(field)
}
