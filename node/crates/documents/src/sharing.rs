//! The steps from a building's costs to its pools, so that a resident can follow them with a calculator.

use protocol::api::admin::{CostSharing, SharedPart};

use crate::language::Language;
use crate::words::{ITEMS, PARTS};

/// What each step gives, its calculation and its result. Further lines of a text are remarks.
pub fn steps(sharing: &CostSharing, language: Language) -> Vec<[String; 3]> {
    let mut steps = Vec::new();
    if !sharing.hot_water_formula.is_empty() {
        let step = [
            "Heat of hot water\nit has no heat meter",
            "热水耗热量\n未装热表",
            "Wärme für Warmwasser\nohne eigenen Wärmezähler",
        ];
        let formula = Vec::from_iter(sharing.hot_water_formula.split(' ').map(|word| language.number(word))).join(" ");
        steps.push([language.pick(step).to_owned(), formula, language.quantity(&sharing.hot_water_kwh, "kWh")]);
    }
    for part in &sharing.parts {
        if sharing.parts.len() > 1 {
            let [own, all] = [&part.kwh, &sharing.heat_kwh].map(|kwh| language.quantity(kwh, "kWh"));
            let more = if is_zero(&part.own) { String::new() } else { format!(" + {}", language.number(&part.own)) };
            let calculation = format!("{} × {own} ÷ {all}{more}", language.number(&part.joint));
            steps.push([language.word(PARTS, &part.part).to_owned(), calculation, language.number(&part.amount)]);
        }
        steps.extend(pools(part, language));
    }
    steps
}

fn is_zero(number: &str) -> bool {
    number.chars().all(|sign| "0.".contains(sign))
}

fn pools(part: &SharedPart, language: Language) -> Vec<[String; 3]> {
    let [amount, by_use, by_area] = [&part.amount, &part.by_use, &part.by_area].map(|number| language.number(number));
    let [of_use, of_area] = ["use", "area"].map(|by| language.word(ITEMS, &format!("{}-{by}", part.part)).to_owned());
    if part.is_by_area_alone {
        let why = [
            "# % of the area was estimated, so nothing goes by use",
            "# % 的面积为估算，因此全部按面积分摊",
            "# % der Fläche sind geschätzt, daher wird nur nach Fläche verteilt",
        ];
        let why = language.fill(why, &language.number(&part.estimated_area_percent));
        return vec![[format!("{of_area}\n{why}"), String::new(), by_area]];
    }
    let share = match part.use_percent.as_str() {
        "" => language.pick(["the charge for heat", "计量热费", "die Kosten der Wärme"]).to_owned(),
        percent => format!("{amount} × {} %", language.number(percent)),
    };
    vec![[of_use, share, by_use.clone()], [of_area, format!("{amount} − {by_use}"), by_area]]
}
