//! Writes the files that are generated from the catalogue of codes and the table of quantities. Run it in the root of the repository.
#![allow(clippy::disallowed_methods, reason = "this program writes files")]

fn main() -> std::io::Result<()> {
    let (path, text) = metering_model::meter::quantities_file();
    std::fs::write(path, text)?;
    message_codes::GENERATED.into_iter().try_for_each(|(path, text)| std::fs::write(path, text))
}
