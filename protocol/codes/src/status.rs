//! A message in the API. The error of a call has the text in its status, and the code and parameters in its metadata.

use std::collections::BTreeMap;

use tonic::metadata::MetadataValue;
use tonic::{Code, Status};

use super::Message;
use super::abridged::abridged;

const CODE: &str = "hearth-code";
const PARAMETERS: &str = "hearth-parameters-bin";

/// Bytes of one value. Clients limit the size of metadata.
pub const VALUE_MAX: usize = 1_024;
/// Bytes of the text, which is metadata too.
pub const TEXT_MAX: usize = 2_048;

macro_rules! statuses {
    ($($name:ident: $code:ident),+ $(,)?) => {$(
        #[doc = concat!("The error of a call, with the status ", stringify!($code), ".")]
        pub fn $name(self) -> Status {
            self.status(Code::$code)
        }
    )+};
}

impl Message {
    /// The error of a call.
    pub fn status(self, status: Code) -> Status {
        let Self { code, parameters, text } = self.general();
        let mut status = Status::new(status, abridged(&text, TEXT_MAX));
        let values: BTreeMap<_, _> = parameters.iter().map(|(name, text)| (name, abridged(text, VALUE_MAX))).collect();
        if let (false, Ok(code), Ok(json)) = (code.is_empty(), code.parse(), serde_json::to_vec(&values)) {
            status.metadata_mut().insert(CODE, code);
            status.metadata_mut().insert_bin(PARAMETERS, MetadataValue::from_bytes(&json));
        }
        status
    }

    statuses! {
        aborted: Aborted,
        failed_precondition: FailedPrecondition,
        invalid_argument: InvalidArgument,
        not_found: NotFound,
        permission_denied: PermissionDenied,
        resource_exhausted: ResourceExhausted,
        unauthenticated: Unauthenticated,
        unavailable: Unavailable,
    }
}

/// Shortens the text of an error that was not made from a [`Message`].
#[expect(clippy::needless_pass_by_value, reason = "the shape that map_err takes")]
pub fn with_short_text(status: Status) -> Status {
    Status::with_metadata(status.code(), abridged(status.message(), TEXT_MAX), status.metadata().clone())
}

impl From<&Status> for Message {
    fn from(status: &Status) -> Self {
        let code = status.metadata().get(CODE).and_then(|code| code.to_str().ok());
        let json = status.metadata().get_bin(PARAMETERS).and_then(|json| json.to_bytes().ok());
        let parameters = json.and_then(|json| serde_json::from_slice(&json).ok());
        let (code, text) = (code.unwrap_or_default().to_owned(), status.message().to_owned());
        Self { code, parameters: parameters.unwrap_or_default(), text }
    }
}
