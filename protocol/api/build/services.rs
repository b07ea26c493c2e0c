//! Writes the client and the server of each gRPC service, with the names that tonic's own generator gives them.
//!
//! That generator compiles all of tonic's call path anew for each method, in each crate that uses it. The code from here
//! only names a method's messages, and leaves the call to `src/client.rs` and `src/server.rs`.
//! Its traits take plain `async fn`: the lifetime bounds of `async_trait` make the compiler prove `Send` from scratch for each handler.

use heck::ToSnakeCase as _;
use prost_build::{Comments, Method, Service, ServiceGenerator};

pub struct Services;

impl ServiceGenerator for Services {
    fn generate(&mut self, service: Service, code: &mut String) {
        let (name, module) = (&service.name, service.name.to_snake_case());
        let full_name = format!("{}.{}", service.package, service.proto_name);
        let each = |part: &dyn Fn(&Call<'_>) -> String| -> String {
            service.methods.iter().map(|method| part(&Call::new(&full_name, &module, method))).collect()
        };
        let (methods, calls) = (each(&|call| call.description()), each(&|call| call.client()));
        let (handlers, routes) = (each(&|call| call.handler()), each(&|call| call.route()));
        let doc = doc(&service.comments);
        code.push_str(&format!(
            "mod {module}_methods {{\n{methods}}}\n\
             pub mod {module}_client {{\n\
                 use crate::client::{{self, Transport}};\n\
                 crate::client::client!({doc} {name}Client);\n\
                 impl<T: Transport> {name}Client<T> {{\n{calls}}}\n\
             }}\n\
             pub mod {module}_server {{\n\
                 use crate::server;\n\
                 {doc}pub trait {name}: Send + Sync + 'static {{\n{handlers}}}\n\
                 pub const SERVICE_NAME: &str = \"{full_name}\";\n\
                 server::server!({name}Server, {name}, SERVICE_NAME);\n\
                 fn route<T: {name}>(service: std::sync::Arc<T>, call: server::Incoming) -> server::Outgoing {{\n\
                     match call.path() {{\n{routes}_ => server::unimplemented(),\n}}\n\
                 }}\n\
             }}\n"
        ));
    }
}

struct Call<'a> {
    method: &'a Method,
    path: String,
    /// The name of its `Method`, and that name as the client and the server see it.
    constant: String,
    described_by: String,
    request: String,
    reply: String,
}

impl<'a> Call<'a> {
    fn new(service: &str, module: &str, method: &'a Method) -> Self {
        let constant = method.name.to_uppercase();
        Self {
            method,
            path: format!("/{service}/{}", method.proto_name),
            described_by: format!("&super::{module}_methods::{constant}"),
            constant,
            request: format!("super::{}", method.input_type),
            reply: format!("super::{}", method.output_type),
        }
    }

    fn description(&self) -> String {
        let Self { path, constant, request, reply, .. } = self;
        format!(
            "pub static {constant}: crate::method::Method<{request}, {reply}> = crate::method::Method::new(\"{path}\");\n"
        )
    }

    /// The function that carries it, in both `client` and `server`.
    fn shape(&self) -> &'static str {
        match (self.method.client_streaming, self.method.server_streaming) {
            (false, false) => "unary",
            (false, true) => "server_streaming",
            (true, false) => "client_streaming",
            (true, true) => "streaming",
        }
    }

    fn client(&self) -> String {
        let Self { method, described_by, request, reply, .. } = self;
        let (given, converted) = if method.client_streaming {
            (format!("tonic::IntoStreamingRequest<Message = {request}>"), "request.into_streaming_request()")
        } else {
            (format!("tonic::IntoRequest<{request}>"), "request.into_request()")
        };
        let reply = if method.server_streaming { format!("tonic::Streaming<{reply}>") } else { reply.clone() };
        let (doc, name, shape) = (doc(&method.comments), &method.name, self.shape());
        format!(
            "{doc}pub fn {name}(&mut self, request: impl {given}) -> client::Call<'_, {reply}> {{\n\
                 client::{shape}(&mut self.grpc, {described_by}, {converted})\n\
             }}\n"
        )
    }

    fn handler(&self) -> String {
        let Self { method, request, reply, .. } = self;
        let request = if method.client_streaming { format!("tonic::Streaming<{request}>") } else { request.clone() };
        let (doc, name, stream) = (doc(&method.comments), &method.name, format!("{}Stream", method.proto_name));
        let (declared, reply) = if method.server_streaming {
            let items = format!("tonic::codegen::tokio_stream::Stream<Item = Result<{reply}, tonic::Status>>");
            (format!("type {stream}: {items} + Send + 'static;\n"), format!("Self::{stream}"))
        } else {
            (String::new(), reply.clone())
        };
        format!(
            "{declared}{doc}fn {name}(&self, request: tonic::Request<{request}>) \
             -> impl Future<Output = Result<tonic::Response<{reply}>, tonic::Status>> + Send;\n"
        )
    }

    fn route(&self) -> String {
        let (Self { method, path, described_by, .. }, shape) = (self, self.shape());
        let name = &method.name;
        let handler = format!("|service, request| Box::pin(T::{name}(service, request))");
        format!("\"{path}\" => server::{shape}(call, {described_by}, service, {handler}),\n")
    }
}

fn doc(comments: &Comments) -> String {
    let mut doc = String::new();
    comments.append_with_indent(0, &mut doc);
    doc
}
