//! An office with a mail server, and the letters that its residents get.

use super::delivery::{MailServer, pdf_text, require_programs};
use super::office::{Office, items, pick};
use crate::harness::{eventually, free_port};

/// The names of what a letter asks for, each with the sign of its amount.
const RESULTS: [(&str, i64); 5] = [
    ("Difference, in your favour ", -1),
    ("Difference, to be paid ", 1),
    ("Difference ", 1),
    ("In your favour ", -1),
    ("To be paid ", 1),
];

pub struct PostOffice {
    pub server: MailServer,
    pub office: Office,
}

impl PostOffice {
    /// `meters` are as for [`Office::open`]. Mail is on.
    pub async fn open(meters: &[String]) -> Option<Self> {
        require_programs()?;
        let port = free_port();
        let settings = format!(
            "[mail]\nserver = '127.0.0.1:{port}'\nencryption = 'none'\nfrom = 'heat@example.com'\n\
             page_url = 'https://residents.example'\nmessages_per_minute = 1000\nretry_pause = '200ms'\ninformation_delay = '0s'"
        );
        let office = Office::open_with(meters, &settings).await?;
        let server = MailServer::start(port, office.admin.path(""));
        office
            .admin
            .run("issuer set 'Elm Heat' --address 'Mill Lane 1' --due-days 30 --note 'Please pay to IBAN 123.'");
        office.admin.run("mail on");
        Some(Self { server, office })
    }

    /// Homes 1 to `homes` use 100 kWh times their number in each month from October 2024 to December 2025, at 1 EUR and 10 % tax.
    pub async fn with_homes(homes: i64) -> Option<Self> {
        let post = Self::open(&Vec::from_iter((1..=homes).map(|home| format!("m{home},Elm,3,{home},")))).await?;
        let mut readings = "meter,day,energy [kWh]\n".to_owned();
        for nth in 0..16 {
            let day = format!("{}-{:02}-01", 2024 + (nth + 9) / 12, (nth + 9) % 12 + 1);
            readings.extend((1..=homes).map(|home| format!("m{home},{day},{}\n", 5_000 + 100 * home * nth)));
        }
        let clerk = &post.office.admin;
        clerk.write("readings.csv", &readings);
        clerk.run("billing import readings readings.csv --reason 'the former system'");
        clerk.run("tariff set all --from 2020-01-01 --currency EUR --heat-price 1 --tax 10");
        Some(post)
    }

    /// Drafts a run by `command`, and issues it.
    #[track_caller]
    pub fn issue(&self, command: &str) {
        let clerk = &self.office.admin;
        let run = clerk.json(command);
        let id = pick(&run, "id");
        if !items(&run["totals"]["doubts"]).is_empty() {
            clerk.run(&format!("billing confirm {id} --all --reason seen"));
        }
        clerk.run(&format!("billing issue {id} --yes"));
    }

    /// Waits until no message of any mailing waits.
    pub async fn until_outbox_is_empty(&self) {
        let is_empty = || {
            let outbox = self.office.admin.json("mail status");
            items(&outbox["mailings"]).iter().all(|mailing| mailing["counts"].get("waiting").is_none())
        };
        eventually("the outbox is empty", async || is_empty().then_some(())).await;
    }

    /// Returns the text of the file that `user` has got by the mailing of `run`.
    #[track_caller]
    pub fn letter(&self, run: &str, user: &str) -> String {
        pdf_text(&self.office.admin, &self.server.got(run, user, "attachment").pop().expect("a message"))
    }

    /// Returns what the node answers for the path of a link.
    pub async fn page(&self, link: &str) -> String {
        let answer = self.office.node.request("GET", link, "", "").await;
        answer.split_once("\r\n\r\n").expect("a body").1.to_owned()
    }
}

/// Returns the cents that a letter in English asks for; negative for a credit.
#[track_caller]
pub fn asked_cents(letter: &str) -> i64 {
    let found = RESULTS.iter().filter_map(|(name, sign)| Some((letter.find(name)?, name.len(), sign)));
    let (position, length, sign) = found.min().expect(letter);
    let amount = letter.split_at(position + length).1.split(' ').next().unwrap_or_default();
    sign * amount.replace([',', '.'], "").parse::<i64>().expect(letter)
}
