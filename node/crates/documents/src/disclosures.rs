//! What the law asks a statement to show beside its charges: the division of CO2 costs, and information about energy, taxes and contacts.

use api_messages::admin::{Co2Division, CostSharing, Statement, StatementInformation};
use billing::Decimal;

use crate::document::Table;
use crate::language::{Language, Words};

const HEADINGS: [[&str; 3]; 2] = [["Item", "项目", "Angabe"], ["Value", "内容", "Wert"]];
const SOURCES: &Words = &[
    ("district-heat", ["district heat", "集中供热", "Fernwärme"]),
    ("gas", ["100 % natural gas", "100 % 天然气", "100 % Erdgas"]),
    ("gas-net", ["100 % natural gas", "100 % 天然气", "100 % Erdgas"]),
    ("gas-l", ["100 % natural gas", "100 % 天然气", "100 % Erdgas L"]),
    ("lpg", ["100 % LPG", "100 % 液化石油气", "100 % Flüssiggas"]),
    ("wood-chips", ["100 % wood chips", "100 % 木片", "100 % Holzhackschnitzel"]),
    ("oil", ["100 % heating oil", "100 % 燃油", "100 % Heizöl"]),
    ("pellets", ["100 % wood pellets", "100 % 木颗粒", "100 % Holzpellets"]),
    ("heat-pump", ["heat pump (electricity)", "热泵（电）", "Wärmepumpe (Strom)"]),
];
/// Each with its unit, if it is a number.
const TEXTS: [(&str, [&str; 3], Option<&str>); 8] = [
    ("energy_sources", ["Energy sources", "能源构成", "Energieträger"], None),
    ("renewable_percent", ["Renewable energy", "可再生能源占比", "Anteil erneuerbarer Energien"], Some("%")),
    ("greenhouse_gases", ["Yearly greenhouse gases", "年温室气体排放", "Jährliche Treibhausgasemissionen"], None),
    ("primary_energy_factor", ["Primary energy factor", "一次能源系数", "Primärenergiefaktor"], Some("")),
    ("levies", ["Taxes and levies", "税费", "Steuern, Abgaben und Zölle"], None),
    ("contacts", ["Advice on saving energy", "节能咨询", "Beratung zur Energieeffizienz"], None),
    ("complaints", ["Complaints", "投诉", "Beschwerden"], None),
    ("dispute_resolution", ["Dispute resolution", "争议解决", "Streitbeilegung"], None),
];
const EXCEPTIONS: &Words = &[
    ("other-use", ["the building is not mainly for living", "该楼栋主要用途不是居住", "Nichtwohngebäude"]),
    (
        "restrictions",
        ["reduced for restrictions by public law", "因公法限制而减少", "wegen öffentlich-rechtlicher Vorgaben gekürzt"],
    ),
    ("entered", ["set for this building", "为该楼栋单独设定", "für dieses Gebäude festgelegt"]),
];
/// The steps of the table in the annex of the CO2KostAufG.
const STEPS: u32 = 10;
const EMISSION_FACTOR: [&str; 3] = ["Emission factor", "排放系数", "Emissionsfaktor"];
const EMISSIONS: [&str; 3] = ["CO2 emitted", "CO2 排放量", "CO2-Ausstoß"];

#[derive(Debug, Clone, Copy)]
struct Writer<'a> {
    statement: &'a Statement,
    information: &'a StatementInformation,
    language: Language,
}

pub(crate) fn tables(statement: &Statement, language: Language) -> Vec<Table> {
    let Some(information) = &statement.information else { return Vec::new() };
    let writer = Writer { statement, information, language };
    [writer.co2(), writer.information()].into_iter().filter(|table| !table.lines.is_empty()).collect()
}

/// Returns the energy that the building has bought: its fuel, or else the heat of its main meter if no invoice has the CO2.
fn emitting_kwh(sharing: &CostSharing) -> Option<Decimal> {
    let is_invoiced = sharing.costs.iter().any(|cost| !cost.co2_kg.is_empty());
    sharing.fuel_kwh.parse().ok().or_else(|| sharing.heat_kwh.parse().ok().filter(|_| !is_invoiced))
}

impl Writer<'_> {
    /// Nothing is added for an empty value.
    fn add(self, table: &mut Table, name: [&str; 3], value: &str) {
        if !value.is_empty() {
            table.add([self.language.pick(name), value]);
        }
    }

    fn money(self, amount: &str) -> String {
        self.language.money(amount, &self.statement.currency)
    }

    fn text(self, name: &str) -> String {
        self.information.texts.get(name).cloned().unwrap_or_default()
    }

    fn co2(self) -> Table {
        let language = self.language;
        let mut table = Table::new(language, ["CO2 costs", "CO2 费用", "CO2-Kosten"], HEADINGS, &[1]);
        if let Some((sharing, division)) = self.statement.sharing.as_ref().and_then(|it| Some((it, it.co2.as_ref()?))) {
            self.add_basis(&mut table, sharing, division);
            self.add_division(&mut table, division);
        } else if !self.information.co2_kg.is_empty() {
            self.add(&mut table, ["Heat", "用热量", "Wärme"], &language.quantity(&self.statement.heat_kwh, "kWh"));
            let factor = language.quantity(&self.text("co2_kg_per_kwh"), "kg/kWh");
            self.add(&mut table, EMISSION_FACTOR, &factor);
            self.add(&mut table, EMISSIONS, &language.quantity(&self.information.co2_kg, "kg"));
            let cost = [
                "CO2 costs in your charges, with tax\ntenants who buy their heat themselves can claim a part from their landlord",
                "费用中的 CO2 费用（含税）\n自行购热的租户可向出租方要求补偿一部分",
                "Enthaltene CO2-Kosten, mit Umsatzsteuer\nMieter, die ihre Wärme selbst beziehen, können vom Vermieter einen Teil zurückverlangen",
            ];
            self.add(&mut table, cost, &self.money(&self.information.co2_cost));
        }
        table
    }

    /// Adds the law, and the energy and the emission factor from which the kg follow.
    fn add_basis(self, table: &mut Table, sharing: &CostSharing, division: &Co2Division) {
        let language = self.language;
        self.add(table, ["Divided by the law", "分摊依据", "Aufgeteilt nach"], "CO2KostAufG");
        let Some(kwh) = emitting_kwh(sharing) else { return };
        let energy = ["Energy of the fuel or heat", "燃料或热量的能量", "Energiegehalt des Brennstoffs oder der Wärme"];
        self.add(table, energy, &language.kwh(Some(kwh), false));
        if let Some(factor) = division.kg.parse::<Decimal>().ok().and_then(|kg| kg.checked_div(kwh)) {
            self.add(
                table,
                EMISSION_FACTOR,
                &format!("{} kg/kWh", language.approximately(&factor.normalize().to_string(), 4)),
            );
        }
    }

    fn add_division(self, table: &mut Table, it: &Co2Division) {
        let language = self.language;
        let [kg, area] = [language.quantity(&it.kg, "kg"), language.quantity(&it.area, "m2")];
        self.add(table, EMISSIONS, &format!("{kg} ÷ {area} = {}", language.quantity(&it.kg_per_m2, "kg/m²")));
        if it.step > 0 {
            let upper =
                if it.step_to.is_empty() { String::new() } else { format!(", < {}", language.number(&it.step_to)) };
            let step = language.fill(["step #", "第 # 级", "Stufe #"], &it.step);
            let of_all = language.fill([" of #", "（共 # 级）", " von #"], &STEPS);
            let of_all = if it.step <= STEPS { of_all.as_str() } else { "" };
            let step = format!("{step}{of_all}\n≥ {}{upper} kg/m²", language.number(&it.step_from));
            self.add(table, ["Step of the building", "楼栋等级", "Einstufung des Gebäudes"], &step);
        }
        self.add(
            table,
            ["CO2 costs of the building", "楼栋 CO2 费用", "CO2-Kosten des Gebäudes"],
            &self.money(&it.cost),
        );
        let only_shown = ["\nshown only, and not taken off", "\n仅列示，不扣除", "\nnur ausgewiesen, nicht abgezogen"];
        let landlord = format!(
            "{} = {}\n{}{}",
            language.quantity(&it.landlord_percent, "%"),
            self.money(&it.landlord),
            language.word(EXCEPTIONS, &it.exception),
            if it.is_only_shown { language.pick(only_shown) } else { "" }
        );
        self.add(table, ["Landlord's part", "出租方承担", "Anteil des Vermieters"], &landlord);
        self.add(table, ["Tenants' part", "租户承担", "Anteil der Mieter"], &self.money(&it.tenants));
        let own = [
            "Your part\nas your share of the costs; it is included in them",
            "本户承担\n按本户费用比例，已含在费用中",
            "Ihr Anteil\nwie Ihr Anteil an den Kosten, und darin enthalten",
        ];
        self.add(table, own, &self.money(&self.information.co2_cost));
    }

    fn information(self) -> Table {
        let Self { information, language, .. } = self;
        let mut table = Table::new(language, ["Information", "相关信息", "Informationen"], HEADINGS, &[]);
        let by_area = ["By floor area alone you would pay", "仅按面积计费应缴", "Allein nach Fläche wären es"];
        self.add(&mut table, by_area, &self.money(&information.area_fee));
        let labour = ["Labour in your costs", "本户费用中的人工费", "Lohnanteil in Ihren Kosten (§ 35a EStG)"];
        self.add(&mut table, labour, &self.money(&information.labour));
        let building_labour =
            ["Labour in the building's costs", "楼栋费用中的人工费", "Lohnanteil in den Kosten des Gebäudes"];
        self.add(&mut table, building_labour, &self.money(&information.building_labour));
        let metering = [
            "Fees of the building for devices, reading and billing",
            "楼栋的设备、抄表和结算费用",
            "Entgelte des Gebäudes für Geräte, Eichung, Ablesung und Abrechnung",
        ];
        self.add(&mut table, metering, &self.money(&information.building_metering));
        let taxes = [
            "Taxes and levies in the building's costs",
            "楼栋费用中的税费",
            "Steuern und Abgaben in den Kosten des Gebäudes",
        ];
        self.add(&mut table, taxes, &self.money(&information.building_taxes));
        for (key, name, unit) in TEXTS {
            let text = match self.text(key) {
                none if none.is_empty() && key == "energy_sources" => {
                    language.word(SOURCES, &information.heated_by).to_owned()
                }
                text => unit.map_or_else(|| text.replace('\n', " · "), |unit| language.quantity(&text, unit)),
            };
            self.add(&mut table, name, text.trim_end());
        }
        table
    }
}
