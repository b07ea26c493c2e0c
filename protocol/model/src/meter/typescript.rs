//! Writes the table of quantities for the console.

use super::Declaration;

/// The path of the console's table of quantities in the repository, and its text.
pub fn quantities_file() -> (&'static str, String) {
    let row = |it: &Declaration| {
        let Declaration { name, measure, role, labels, .. } = it;
        let role = format!("{role:?}").to_lowercase();
        let unit = measure.shown;
        format!("  {name}: {{ role: {role:?}, unit: {:?}, size: {}, labels: {labels:?} }},\n", unit.symbol, unit.size)
    };
    let text = format!(
        "// Generated from protocol/model/src/meter/quantities.rs by `make codes`. Do not edit.\n\
         export const QUANTITIES = {{\n{}}} as const;\n",
        Declaration::all().map(row).collect::<String>()
    );
    ("node/console/src/codes/generated/quantities.ts", text)
}

#[cfg(test)]
mod tests {
    #[test]
    #[expect(clippy::disallowed_methods, reason = "the test compares a file of the repository")]
    fn the_console_has_this_table_of_quantities() {
        let (path, generated) = super::quantities_file();
        let written = std::fs::read_to_string(format!("{}/../../{path}", env!("CARGO_MANIFEST_DIR")));
        assert!(written.is_ok_and(|written| written == generated), "{path} is stale: run `make console`");
    }
}
