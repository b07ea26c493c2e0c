//! A message in the API. The error of a call has the text in its status, and the code and parameters in its metadata.

use std::collections::BTreeMap;

use tonic::metadata::MetadataValue;
use tonic::{Code, Status};

use super::Message;
use super::stored::shortened;
use crate::api::admin::{Advice, RowError};

const CODE: &str = "hearth-code";
const PARAMETERS: &str = "hearth-parameters-bin";

/// Bytes of one value. Clients limit the size of metadata.
const VALUE_MAX: usize = 1_024;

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
        let mut status = Status::new(status, text);
        let values: BTreeMap<_, _> = parameters.iter().map(|(name, text)| (name, shortened(text, VALUE_MAX))).collect();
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

impl From<&Status> for Message {
    fn from(status: &Status) -> Self {
        let code = status.metadata().get(CODE).and_then(|code| code.to_str().ok());
        let json = status.metadata().get_bin(PARAMETERS).and_then(|json| json.to_bytes().ok());
        let parameters = json.and_then(|json| serde_json::from_slice(&json).ok());
        let (code, text) = (code.unwrap_or_default().to_owned(), status.message().to_owned());
        Self { code, parameters: parameters.unwrap_or_default(), text }
    }
}

/// About a file as a whole, until row and column are filled in.
impl From<Message> for RowError {
    fn from(Message { code, parameters, text }: Message) -> Self {
        Self { message: text, code, parameters, ..Self::default() }
    }
}

impl From<Message> for Advice {
    fn from(Message { code, parameters, text }: Message) -> Self {
        Self { text, code, parameters }
    }
}
