//! Rows of files as lines and meters.

use super::*;
use crate::import_columns::{LINE_COLUMNS, METER_COLUMNS};
use crate::table::Choices;

fn read_edited<T: Listed>(text: &str, edits: &Edits) -> Vec<ListRow<T>> {
    let table = table::read(text.as_bytes(), T::COLUMNS, &Choices::default(), FILE_LIMITS).expect("a table");
    rows(&table, edits).map(|(row, _)| row).collect()
}

fn items<T: Listed>(text: &str) -> Vec<T> {
    let rows = read_edited::<T>(text, &Edits::new()).into_iter();
    rows.inspect(|row| assert_eq!(row.faults, [], "{text}")).map(|row| row.item).collect()
}

fn faults<T: Listed>(text: &str) -> Vec<String> {
    let faults = read_edited::<T>(text, &Edits::new()).into_iter().flat_map(|row| row.faults);
    faults.map(|fault| format!("{} {} {}", fault.row, fault.column, fault.code)).collect()
}

#[test]
fn the_columns_are_those_of_the_cluster_and_the_manual_has_all_their_headings() {
    assert_eq!(header::<LineSpec>(), LINE_COLUMNS);
    assert_eq!(header::<MeterSpec>(), METER_COLUMNS);
    let manual = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/lists.md"))
        .expect("docs/reference/lists.md");
    for columns in [LineSpec::COLUMNS, MeterSpec::COLUMNS] {
        let mut meanings = HashMap::new();
        for Column { name, headings, fallbacks, .. } in columns {
            let row =
                format!("| `{name}` | {} | {} |", headings.join(", "), fallbacks.join(", ")).replace("|  |", "| |");
            assert!(manual.contains(&row), "docs/reference/lists.md has to contain: {row}");
            for heading in headings.iter().chain(*fallbacks).chain([name]) {
                assert_eq!(*meanings.entry(table::key(heading)).or_insert(name), name, "{heading}");
            }
        }
    }
}

#[test]
fn a_list_of_meters_in_chinese_or_german_is_the_same_as_a_clean_one() {
    let clean = items::<MeterSpec>(
        "name,line,dialect,address,disabled,building,labels\n\
         M1,L1,mbus,17,true,3,riser=east;floor=4\n\
         M2,L1,cjt188,11110059200991,,3,note=甲；乙\n",
    );
    let files = [
        "序号,热表名称,线路,通信协议,表地址,地址,停用,楼号,标签\n\
         1,M1,L1,M-Bus,１７,幸福路1号,是,３,riser＝east；floor=4；\n\
         2,M2,L1,CJ/T 188,1111 0059 2009 91,幸福路1号,否,3,note=甲；乙\n",
        "Zähler;Linie;Protokoll;Adresse;Deaktiviert;Gebäude;Merkmale\n\
         M1;L1;MBUS;17,0;WAHR;3;\"riser=east\nfloor=4\"\n\
         M2;L1;CJ/T188-2004;=\"11110059200991\";FALSCH;3;note=甲；乙\n",
    ];
    for file in files {
        assert_eq!(items::<MeterSpec>(file), clean, "{file}");
    }
    assert_eq!(clean.last().and_then(|meter| meter.labels.get("note")).map(String::as_str), Some("甲；乙"));
}

#[test]
fn a_list_of_lines_may_have_full_width_punctuation() {
    let lines = items::<LineSpec>(
        "线路,通道,波特率,校验位,抄表计划,requires\nL1,TCP：／／gw。north：4001,\"9,600\",无,Daily 06：00,site=north; rack = 2",
    );
    let clean =
        "name,endpoint,baud,parity,schedule,requires\nL1,tcp://gw.north:4001,9600,none,daily 06:00,rack=2;site=north";
    assert_eq!(lines, items::<LineSpec>(clean));
    assert_eq!(
        lines.first().map(|line| (line.endpoint.as_str(), line.baud, line.requires.len())),
        Some(("tcp://gw.north:4001", 9_600, 2))
    );
}

#[test]
fn every_wrong_cell_is_named_by_row_column_and_cause() {
    let text = "name,endpoint,baud,repeats,requires\nl1,e,fast,-1,\nl2,e,2400,2,north\nl3,e,1,1,a=1;a=2,,x\nl1,e\n";
    let expected = [
        "2 baud number-wrong",
        "2 repeats number-wrong",
        "3 requires label-wrong",
        "4 requires label-twice",
        "4 G cell-surplus",
        "5 name name-twice",
    ];
    assert_eq!(faults::<LineSpec>(text), expected);
    assert_eq!(
        faults::<LineSpec>("name,station,labels\nl1,S1,station=S2\nl2,,station=S2\n"),
        ["2 station place-twice"]
    );
    let text = "name,address,household,remark\n1.23457E+13,7,4月1日,#N/A\nm,1.2E+13,#N/A,1-Apr\n";
    let expected =
        ["2 name cell-exponent", "2 household cell-date", "3 address cell-exponent", "3 household cell-error"];
    assert_eq!(faults::<MeterSpec>(text), expected);
}

#[test]
fn a_corrected_cell_is_taken_as_it_is_written_and_a_row_can_be_left_out() {
    let cells = [("household".to_owned(), "1-Apr".to_owned())].into();
    let edits = [((String::new(), 2), None), ((String::new(), 3), Some(cells))].into();
    let rows = read_edited::<MeterSpec>("name,household\nm1,1\nm1,#N/A\n", &edits);
    let rows: Vec<_> =
        rows.iter().map(|row| (row.number, row.faults.len(), row.item.labels.get("household").cloned())).collect();
    assert_eq!(rows, [(3, 0, Some("1-Apr".to_owned()))]);
}

#[test]
fn an_address_is_read_in_any_form_that_has_all_its_digits() {
    let meters =
        items::<MeterSpec>("name;address\na;1,1110059200991E+13\nb;11.110.059.200.991\nc;'11110059200991\nd;1 7");
    let addresses: Vec<_> = meters.iter().map(|meter| meter.address.as_str()).collect();
    assert_eq!(addresses, ["11110059200991", "11110059200991", "11110059200991", "1 7"]);
}

#[test]
fn of_a_workbook_with_lines_and_meters_each_import_takes_its_own_sheet() {
    let mut workbook = rust_xlsxwriter::Workbook::new();
    let meters = [["名称", "线路", "协议", "地址", "楼栋"], ["M1", "L1", "mbus", "1", "3"]];
    workbook.add_worksheet().write_row_matrix(0, 0, meters).expect("written");
    workbook.add_worksheet().write_row_matrix(0, 0, [["名称", "通道"], ["L1", "dialin://1"]]).expect("written");
    let bytes = workbook.save_to_buffer().expect("saved");
    for (columns, name) in [(LineSpec::COLUMNS, "L1"), (MeterSpec::COLUMNS, "M1")] {
        let table = table::read(&bytes, columns, &Choices::default(), FILE_LIMITS).expect("a table");
        assert_eq!(table.rows().map(|row| row.cell("name").displayed()).collect::<Vec<_>>(), [name]);
    }
}

#[test]
fn a_list_is_read_block_by_block_and_a_column_that_may_matter_stops_it() {
    let meters = items::<MeterSpec>("name,line,address\nM1,L1,1\naddress,name,line\n2,M2,L2");
    let read: Vec<_> = meters.iter().map(|meter| format!("{} {} {}", meter.name, meter.line, meter.address)).collect();
    assert_eq!(read, ["M1 L1 1", "M2 L2 2"]);
    let open = |heading: &str, choices: &Choices| {
        let file = format!("name,address,{heading}\nM1,1,15");
        let read = super::read(file.as_bytes(), MeterSpec::COLUMNS, choices, FILE_LIMITS);
        read.err().map(|refusal| Vec::from_iter(refusal.outline.unexplained))
    };
    for heading in ["Interval (min)", "Building/Unit", "Ausbaudatum"] {
        assert_eq!(open(heading, &Choices::default()), Some(vec![heading.to_owned()]));
        assert_eq!(
            open(heading, &Choices { columns: vec![(heading.to_owned(), String::new())], ..Choices::default() }),
            None
        );
    }
    assert_eq!(open("Meter size", &Choices::default()), None);
}

#[test]
fn a_heading_that_is_mapped_to_seconds_keeps_its_unit() {
    let refusal = |heading: &str| {
        let file = format!("name,address,{heading}\nM1,1,15");
        let choices = Choices { columns: vec![(heading.to_owned(), "interval_s".to_owned())], ..Choices::default() };
        super::read(file.as_bytes(), MeterSpec::COLUMNS, &choices, FILE_LIMITS)
            .err()
            .map(|refusal| refusal.message.code)
    };
    for heading in ["Interval (min)", "Takt in Minuten", "period_h", "间隔分钟"] {
        assert_eq!(refusal(heading).as_deref(), Some("unit-unknown"), "{heading}");
    }
    for heading in ["Takt", "Takt (s)", "period_seconds", "interval_s (required)"] {
        assert_eq!(refusal(heading), None, "{heading}");
    }
}
