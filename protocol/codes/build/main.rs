//! Generates a type for each code, the console's table and the manual's page from `catalogue/`.
#![allow(clippy::disallowed_methods, reason = "a build script works on files")]

mod catalogue;
mod generate;
#[path = "../src/template.rs"]
mod template;
mod words;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo::rerun-if-changed=catalogue");
    let out = std::path::PathBuf::from(std::env::var("OUT_DIR")?);
    let mut files = Vec::new();
    for file in std::fs::read_dir("catalogue")? {
        let name = file?.file_name().to_string_lossy().into_owned();
        if name.ends_with(".toml")
            && !["subjects.toml", "words.toml"].contains(&name.as_str())
            && !name.starts_with('.')
        {
            files.push((name.clone(), std::fs::read_to_string(format!("catalogue/{name}"))?));
        }
    }
    // The order of the entries decides which one a stored text gets: SUBJECT.toml, with the general texts, comes last.
    files.sort_by_key(|(name, _)| (name.matches('.').count() == 1, name.clone()));
    let words = toml::from_str(&std::fs::read_to_string("catalogue/words.toml")?)
        .map_err(|error| std::io::Error::other(format!("protocol/codes/catalogue/words.toml: {error}")))?;
    std::fs::write(out.join("words.ts"), words::typescript(&words))?;
    match catalogue::read(&std::fs::read_to_string("catalogue/subjects.toml")?, &files) {
        Ok(subjects) => {
            std::fs::write(out.join("codes.rs"), generate::rust(&subjects) + &words::rust(&words))?;
            std::fs::write(out.join("catalogue.ts"), generate::typescript(&subjects))?;
            std::fs::write(out.join("codes.md"), generate::markdown(&subjects))?;
        }
        Err(fault) => {
            format!("protocol/codes/catalogue/{fault}").lines().for_each(|line| println!("cargo::error={line}"));
        }
    }
    Ok(())
}
