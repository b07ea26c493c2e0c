//! Files of other systems, from the command line to the bill.

use super::office::{NOVEMBER, Office};

#[tokio::test]
async fn a_file_is_billed_as_it_was_meant_or_refused_with_the_option_that_helps() {
    let Some(office) = Office::open(&["M1,Elm,1,1,", "M2,Elm,1,2,"].map(str::to_owned)).await else { return };
    let clerk = &office.admin;
    let history = "meter;date;energy [kWh];serial;Code\n\
                   Ｍ１;2025-11-01;15000;60000001;x\nM1;2025-11-13;15480;60000001;y\nM1;2025-11-13;3;60000002;x\n\
                   M1;2025-12-01;723;600000022C2D3504;x\n\
                   meter;energy [Gcal];date\nM2;4,138;2025-11-01\nM2;5,138;2025-12-01\n";
    clerk.write("history.csv", history);
    let import = "billing import readings history.csv --reason old";
    clerk.is_refused(import, "--column HEADING= ignores one");
    clerk.is_refused(&format!("{import} --column Code="), "--decimal-mark");
    clerk
        .says(&format!("{import} --column Code= --decimal-mark comma"), &["6 values of 2 meters", "40 kWh a day (M1)"]);
    let rows = clerk.list(&format!("report bill {NOVEMBER}"), "rows", "meter used_in_unit status");
    assert_eq!(rows, ["M1|480|measured", "M1|720|measured", "M2|1163|measured"]);

    clerk.run("household set community=Elm building=1 household=1 --from 2024-01-01 --account A-1");
    clerk.write("left.csv", "community,building,household,account,move-out\nElm,1,1,A-1,2025-10-31\n");
    clerk.says("billing import households left.csv", &["1 move-out"]);
    let tenancies = "tenancies/0/from tenancies/0/account tenancies/1/from tenancies/1/account";
    assert_eq!(clerk.list("household list", "households", tenancies), ["2024-01-01|A-1|2025-11-01|"]);

    clerk.write("weather.csv", "DATE,TAVG\n2025-01-05,41\n2025-01-06,50\n");
    clerk.is_refused("billing import weather weather.csv", "would fit °F");
    clerk.says("billing import weather weather.csv --temperature-unit F", &["from 5 to 10 °C", "2 days stored"]);
}
