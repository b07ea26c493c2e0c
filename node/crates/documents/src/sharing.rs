//! The steps from a building's costs to its pools, so that a resident can follow them with a calculator.

use api_messages::admin::{CostSharing, SharedPart, UserGroup};
use billing::Decimal;

use crate::language::Language;
use crate::words::{GROUPS, ITEMS, PARTS};

/// What each step gives, its calculation and its result. Further lines of a text are remarks.
pub fn steps(sharing: &CostSharing, language: Language) -> Vec<[String; 3]> {
    let division = division(sharing, language).into_iter().map(|step| step.cells);
    deductions(sharing, language).into_iter().chain(division).collect()
}

/// A step of the division into pools.
pub(crate) struct Step {
    pub cells: [String; 3],
    /// It divides the amount of a step above it.
    pub is_part: bool,
}

/// Returns what is shared by use and area: the costs less the [`deductions`].
pub(crate) fn shared_amount(sharing: &CostSharing) -> String {
    let landlord = sharing.co2.iter().filter(|co2| !co2.is_only_shown).map(|co2| &co2.landlord);
    let by_count = sharing.costs.iter().filter(|cost| !cost.shared_by.is_empty()).map(|cost| &cost.amount);
    sum([&sharing.total].into_iter().chain(&Vec::from_iter(landlord.chain(by_count).map(|it| negated(it)))))
}

fn negated(number: &str) -> String {
    number.strip_prefix('-').map_or_else(|| format!("-{number}"), str::to_owned)
}

/// Returns the steps that take off the landlord's part of the CO2 costs, and the costs that are shared per home or per device.
pub(crate) fn deductions(sharing: &CostSharing, language: Language) -> Vec<[String; 3]> {
    let by_count = sharing.costs.iter().filter(|cost| !cost.shared_by.is_empty()).map(|cost| {
        let key = language.word(ITEMS, &format!("per-{}", cost.shared_by)).to_owned();
        [cost.name.clone(), key, language.number(&negated(&cost.amount))]
    });
    landlords_part(sharing, language).into_iter().chain(by_count).collect()
}

fn landlords_part(sharing: &CostSharing, language: Language) -> Option<[String; 3]> {
    sharing.co2.as_ref().filter(|co2| !co2.is_only_shown).map(|co2| {
        let step =
            ["Landlord's part of the CO2 costs", "出租方承担的 CO2 费用", "Anteil des Vermieters an den CO2-Kosten"];
        let calculation = format!("{} × {} %", language.number(&co2.cost), language.number(&co2.landlord_percent));
        let sign = if is_zero(&co2.landlord) { "" } else { "-" };
        [language.pick(step).to_owned(), calculation, language.number(&format!("{sign}{}", co2.landlord))]
    })
}

pub(crate) fn division(sharing: &CostSharing, language: Language) -> Vec<Step> {
    let whole_step = |cells| Step { cells, is_part: false };
    let mut steps = Vec::new();
    if !sharing.hot_water_formula.is_empty() {
        let step = [
            "Heat of hot water\nit has no heat meter",
            "热水耗热量\n未装热表",
            "Wärme für Warmwasser\nohne eigenen Wärmezähler",
        ];
        let formula = Vec::from_iter(sharing.hot_water_formula.split(' ').map(|word| language.number(word))).join(" ");
        steps.push(whole_step([
            language.pick(step).to_owned(),
            formula,
            language.quantity(&sharing.hot_water_kwh, "kWh"),
        ]));
    }
    let whole = if sharing.fuel_kwh.is_empty() { &sharing.heat_kwh } else { &sharing.fuel_kwh };
    let has_hot_water = sharing.parts.iter().any(|part| part.part == "hot-water");
    for (nth, part) in sharing.parts.iter().enumerate() {
        let is_further_group = !part.group.is_empty() && nth > 0;
        if has_hot_water && !is_further_group {
            let [own, all] = [&part.kwh, whole].map(|kwh| language.quantity(kwh, "kWh"));
            let more = if is_zero(&part.own) { String::new() } else { format!(" + {}", language.number(&part.own)) };
            // Without joint costs, a building needs no figure for its heat.
            let calculation = if whole.is_empty() {
                String::new()
            } else {
                format!("{} × {own} ÷ {all}{more}", language.number(&part.joint))
            };
            steps.push(whole_step([
                language.word(PARTS, &part.part).to_owned(),
                calculation,
                language.number(&whole_amount(part)),
            ]));
        }
        let group = sharing.groups.iter().find(|group| group.devices == part.group);
        steps.extend(group.map(|group| whole_step(group_step(sharing, group, &whole_amount(part), language))));
        let is_part = has_hot_water || group.is_some();
        steps.extend(pools(part, language).into_iter().map(|cells| Step { cells, is_part }));
    }
    steps
}

/// Before it is divided among groups.
fn whole_amount(part: &SharedPart) -> String {
    sum([&part.of_joint, &part.own].into_iter())
}

fn sum<'a>(numbers: impl Iterator<Item = &'a String>) -> String {
    numbers.filter_map(|number| number.parse::<Decimal>().ok()).sum::<Decimal>().to_string()
}

fn group_step(sharing: &CostSharing, group: &UserGroup, heating: &str, language: Language) -> [String; 3] {
    let share = |own: &str, all: String, unit: &str| {
        format!("{} ÷ {}", language.quantity(own, unit), language.quantity(&all, unit))
    };
    let by_use = share(&group.kwh, sum(sharing.groups.iter().map(|it| &it.kwh)), "kWh");
    let by_area = share(&group.area, sum(sharing.groups.iter().map(|it| &it.area)), "m2");
    let percent: Decimal = group.use_percent.parse().unwrap_or_default();
    let [of_use, of_area] =
        [percent, Decimal::ONE_HUNDRED - percent].map(|percent| language.number(&percent.to_string()));
    let factor = if percent == Decimal::ONE_HUNDRED {
        by_use
    } else {
        format!("({of_use} % × {by_use} + {of_area} % × {by_area})")
    };
    let name =
        language.fill(["Heating of the #", "#的供暖费", "Heizkosten der #"], &language.word(GROUPS, &group.devices));
    [name, format!("{} × {factor}", language.number(heating)), language.number(&group.amount)]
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
