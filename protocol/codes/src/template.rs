//! The texts of the catalogue: `import {meters:meter}: {changes|changes}`. The build script uses this file, too.

/// Words, and the parameter that follows them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Step<'a> {
    pub before: &'a str,
    pub name: &'a str,
    /// Follows a number, in the singular or plural: `meter`, or with both forms `Zeile/Zeilen`.
    pub noun: Option<&'a str>,
    /// How the console formats the value.
    pub filter: Option<&'a str>,
    pub rest: &'a str,
}

/// `None`: the template has no parameter.
pub fn first_step(template: &str) -> Option<Step<'_>> {
    let (before, rest) = template.split_once('{')?;
    let (name, rest) = rest.split_once('}')?;
    let (name, filter) = name.split_once('|').map_or((name, None), |(name, filter)| (name, Some(filter)));
    let (name, noun) = name.split_once(':').map_or((name, None), |(name, noun)| (name, Some(noun)));
    Some(Step { before, name, noun, filter, rest })
}

/// Replaces each parameter by its `value`. Braces within a value stay as they are.
pub fn render(template: &str, value: impl Fn(&str) -> String) -> String {
    render_filtered(template, |name, _| value(name))
}

/// The same, where `value` also gets the parameter's filter.
pub fn render_filtered(template: &str, value: impl Fn(&str, Option<&str>) -> String) -> String {
    let (mut text, mut rest) = (String::new(), template);
    while let Some(step) = first_step(rest) {
        let value = value(step.name, step.filter);
        text.extend([step.before, &value]);
        if let Some(noun) = step.noun {
            let (one, many, ending) = noun.split_once('/').map_or((noun, noun, "s"), |(one, many)| (one, many, ""));
            text.extend(if value == "1" { [" ", one, ""] } else { [" ", many, ending] });
        }
        rest = step.rest;
    }
    text + rest
}
