//! Finds a statement by the number that is printed on it.

use billing::Statement;
use sql::connection::DatabaseError;

use crate::store::BillingStore;

const SERIAL_DIGITS_MIN: usize = 6;

/// A text such as `7-000012`.
#[derive(Debug, Clone, Copy)]
pub struct StatementNumber<'a> {
    pub run: u64,
    serial: &'a str,
}

impl<'a> StatementNumber<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let (run, serial) = text.trim().split_once('-')?;
        let is_serial = serial.len() >= SERIAL_DIGITS_MIN && serial.bytes().all(|digit| digit.is_ascii_digit());
        is_serial.then_some(Self { run: run.parse().ok()?, serial })
    }

    /// Returns the condition for its row. Only the stored message has the number.
    pub(super) fn condition(self) -> String {
        format!("LOCATE('{self}', message) > 0")
    }
}

impl std::fmt::Display for StatementNumber<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}-{}", self.run, self.serial)
    }
}

impl BillingStore {
    pub async fn statement_numbered(
        &mut self,
        number: StatementNumber<'_>,
    ) -> Result<Option<Statement>, DatabaseError> {
        let found: Vec<Statement> =
            self.messages("billing_statement", number.run, &number.condition(), Vec::new()).await?;
        Ok(found.into_iter().find(|statement| statement.message().number == number.to_string()))
    }
}
