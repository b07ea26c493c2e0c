//! A decimal number as people write it: `1234.5`, `1.234,5`, `1 234,5`, `1'234.5`. Alone, `1,234` has two meanings.

const GROUP_SEPARATORS: [char; 5] = ['.', ',', ' ', '\'', '’'];

/// What stands between the whole part and the fraction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mark {
    Point,
    Comma,
}

/// The numbers in it are plain: a minus, digits and a point.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Written {
    /// With the decimal mark of its writer, if the number shows it.
    Sure(String, Option<Mark>),
    /// `decimal` if `mark` is the decimal mark of its writer, else `whole`.
    Ambiguous { mark: Mark, decimal: String, whole: String },
}

pub fn parse(text: &str) -> Option<Written> {
    let (sign, body) = text.strip_prefix('-').map_or(("", text.strip_prefix('+').unwrap_or(text)), |body| ("-", body));
    let last_mark = body.chars().rfind(|c| matches!(c, '.' | ','));
    let Some(c) = last_mark.filter(|c| body.matches(*c).count() == 1) else {
        let mark = last_mark.map(|separator| if separator == '.' { Mark::Comma } else { Mark::Point });
        return Some(Written::Sure(format!("{sign}{}", ungrouped(body)?), mark));
    };
    let mark = if c == '.' { Mark::Point } else { Mark::Comma };
    let (whole, fraction) = body.split_once(c).filter(|(_, fraction)| is_digits(fraction))?;
    let decimal = format!("{sign}{}.{fraction}", if whole.is_empty() { "0".to_owned() } else { ungrouped(whole)? });
    Some(if is_first_group(whole) && fraction.len() == 3 {
        Written::Ambiguous { mark, decimal, whole: format!("{sign}{whole}{fraction}") }
    } else {
        Written::Sure(decimal, Some(mark))
    })
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_first_group(text: &str) -> bool {
    is_digits(text) && text.len() <= 3 && !text.starts_with('0')
}

/// `1.234.567` is `1234567`.
fn ungrouped(text: &str) -> Option<String> {
    let Some(separator) = text.chars().find(|c| GROUP_SEPARATORS.contains(c)) else {
        return is_digits(text).then(|| text.to_owned());
    };
    let mut groups = text.split(separator);
    let is_grouped =
        groups.next().is_some_and(is_first_group) && groups.all(|group| group.len() == 3 && is_digits(group));
    is_grouped.then(|| text.replace(separator, ""))
}
