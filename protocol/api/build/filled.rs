//! Generates the implementations of `Filled` in `src/filled.rs`.

use heck::ToUpperCamelCase as _;
use protox::prost_reflect::{DescriptorPool, FieldDescriptor, MessageDescriptor};

use super::json::{OMITTED_IF_ABSENT, PACKAGE};

pub fn implementations(pool: &DescriptorPool) -> String {
    let implementation = |message: MessageDescriptor| {
        let inner = message.fields().filter(is_inner_message);
        let fields = inner.map(|field| format!("message.r#{} = Some(Filled::filled());", field.name()));
        format!(
            "impl Filled for admin::{} {{ fn filled() -> Self {{ let mut message = Self::default(); {} message }} }}\n",
            message.name().to_upper_camel_case(),
            String::from_iter(fields)
        )
    };
    pool.all_messages().filter(is_top_level).map(implementation).collect()
}

fn is_top_level(message: &MessageDescriptor) -> bool {
    message.package_name() == PACKAGE && message.parent_message().is_none()
}

fn is_inner_message(field: &FieldDescriptor) -> bool {
    let is_choice = field.containing_oneof().is_some_and(|oneof| !oneof.is_synthetic());
    let is_omitted = OMITTED_IF_ABSENT.contains(&&*format!("{}.{}", field.parent_message().name(), field.name()));
    field.kind().as_message().is_some_and(is_top_level) && !field.is_list() && !is_choice && !is_omitted
}
