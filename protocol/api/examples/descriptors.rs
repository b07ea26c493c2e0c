//! Writes the encoded descriptor set of the API to standard output. The web console's messages are generated from it.

use std::io::Write as _;

fn main() -> std::io::Result<()> {
    std::io::stdout().write_all(api_messages::DESCRIPTORS)
}
