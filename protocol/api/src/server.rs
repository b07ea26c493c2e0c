//! What the generated servers call: one function for each of gRPC's four kinds of method.
//!
//! On the wire a single reply is a stream of one, so all replies leave as a stream of bytes.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;

use prost::bytes::Bytes;
use tonic::body::Body;
use tonic::codegen::tokio_stream::{Stream, StreamExt as _, once};
use tonic::codegen::{BoxFuture, BoxStream, http};
use tonic::server::{Grpc, ServerStreamingService, StreamingService};
use tonic::{Request, Response, Status, Streaming};

use super::method::{Method, Receives};
use message_codes::with_short_text;

/// The largest messages of a service, in bytes.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Limits {
    pub(super) decoding: Option<usize>,
    pub(super) encoding: Option<usize>,
}

pub(super) struct Incoming {
    pub(super) request: http::Request<Body>,
    pub(super) limits: Limits,
}

pub(super) type Outgoing = BoxFuture<http::Response<Body>, Infallible>;

/// A method of a service's trait.
type Handler<T, Q, R> =
    for<'a> fn(&'a T, Request<Q>) -> Pin<Box<dyn Future<Output = Result<Response<R>, Status>> + Send + 'a>>;

type Replies = BoxFuture<Response<BoxStream<Bytes>>, Status>;

macro_rules! server {
    ($name:ident, $service:ident, $full_name:ident) => {
        #[derive(Debug)]
        pub struct $name<T> {
            service: std::sync::Arc<T>,
            limits: server::Limits,
        }

        impl<T> $name<T> {
            pub fn new(service: T) -> Self {
                Self::from_arc(std::sync::Arc::new(service))
            }

            pub fn from_arc(service: std::sync::Arc<T>) -> Self {
                Self { service, limits: server::Limits::default() }
            }

            /// The default is 4 MiB.
            #[must_use]
            pub fn max_decoding_message_size(mut self, bytes: usize) -> Self {
                self.limits.decoding = Some(bytes);
                self
            }

            /// By default there is no limit.
            #[must_use]
            pub fn max_encoding_message_size(mut self, bytes: usize) -> Self {
                self.limits.encoding = Some(bytes);
                self
            }
        }

        impl<T> Clone for $name<T> {
            fn clone(&self) -> Self {
                Self { service: std::sync::Arc::clone(&self.service), limits: self.limits }
            }
        }

        impl<T> tonic::server::NamedService for $name<T> {
            const NAME: &'static str = $full_name;
        }

        impl<T: $service, B> tonic::codegen::Service<tonic::codegen::http::Request<B>> for $name<T>
        where
            B: tonic::codegen::Body<Data = prost::bytes::Bytes, Error: Into<tonic::codegen::StdError>> + Send + 'static,
        {
            type Response = tonic::codegen::http::Response<tonic::body::Body>;
            type Error = std::convert::Infallible;
            type Future = tonic::codegen::BoxFuture<Self::Response, Self::Error>;

            fn poll_ready(&mut self, _: &mut std::task::Context<'_>) -> std::task::Poll<Result<(), Self::Error>> {
                std::task::Poll::Ready(Ok(()))
            }

            fn call(&mut self, request: tonic::codegen::http::Request<B>) -> Self::Future {
                let call = server::Incoming { request: request.map(tonic::body::Body::new), limits: self.limits };
                route(std::sync::Arc::clone(&self.service), call)
            }
        }
    };
}
pub(super) use server;

impl Incoming {
    pub(super) fn path(&self) -> &str {
        self.request.uri().path()
    }

    fn with_one_message(self, handle: Box<dyn FnOnce(Request<Bytes>) -> Replies + Send>) -> Outgoing {
        let mut grpc = self.grpc(Ok);
        Box::pin(async move { Ok(grpc.server_streaming(Once(Some(handle)), self.request).await) })
    }

    fn with_stream<Q: Send + 'static>(
        self,
        decode: fn(Bytes) -> Result<Q, Status>,
        handle: Box<dyn FnOnce(Request<Streaming<Q>>) -> Replies + Send>,
    ) -> Outgoing {
        let mut grpc = self.grpc(decode);
        Box::pin(async move { Ok(grpc.streaming(Once(Some(handle)), self.request).await) })
    }

    fn grpc<Q: Send + 'static>(&self, decode: fn(Bytes) -> Result<Q, Status>) -> Grpc<Receives<Q>> {
        Grpc::new(Receives(decode)).apply_max_message_size_config(self.limits.decoding, self.limits.encoding)
    }
}

pub(super) fn unary<T: Send + Sync + 'static, Q: Send, R>(
    call: Incoming,
    method: &'static Method<Q, R>,
    service: Arc<T>,
    handler: Handler<T, Q, R>,
) -> Outgoing {
    call.with_one_message(Box::new(move |request| {
        Box::pin(async move {
            let reply = handler(&service, decoded(request, method.request.decode)?).await?;
            Ok(one(reply.map(method.reply.encode)))
        })
    }))
}

pub(super) fn server_streaming<T: Send + Sync + 'static, Q: Send, R>(
    call: Incoming,
    method: &'static Method<Q, R>,
    service: Arc<T>,
    handler: Handler<T, Q, impl Stream<Item = Result<R, Status>> + Send + 'static>,
) -> Outgoing {
    call.with_one_message(Box::new(move |request| {
        Box::pin(async move {
            let replies = handler(&service, decoded(request, method.request.decode)?).await?;
            Ok(many(replies, method.reply.encode))
        })
    }))
}

pub(super) fn client_streaming<T: Send + Sync + 'static, Q: Send, R>(
    call: Incoming,
    method: &'static Method<Q, R>,
    service: Arc<T>,
    handler: Handler<T, Streaming<Q>, R>,
) -> Outgoing {
    let handle = move |request| -> Replies {
        Box::pin(async move { Ok(one(handler(&service, request).await?.map(method.reply.encode))) })
    };
    call.with_stream(method.request.decode, Box::new(handle))
}

pub(super) fn streaming<T: Send + Sync + 'static, Q: Send, R>(
    call: Incoming,
    method: &'static Method<Q, R>,
    service: Arc<T>,
    handler: Handler<T, Streaming<Q>, impl Stream<Item = Result<R, Status>> + Send + 'static>,
) -> Outgoing {
    let handle = move |request| -> Replies {
        Box::pin(async move { Ok(many(handler(&service, request).await?, method.reply.encode)) })
    };
    call.with_stream(method.request.decode, Box::new(handle))
}

/// The answer to a method that this release does not have.
pub(super) fn unimplemented() -> Outgoing {
    Box::pin(std::future::ready(Ok(Status::unimplemented("").into_http())))
}

fn decoded<Q>(request: Request<Bytes>, decode: fn(Bytes) -> Result<Q, Status>) -> Result<Request<Q>, Status> {
    let (metadata, extensions, bytes) = request.into_parts();
    Ok(Request::from_parts(metadata, extensions, decode(bytes)?))
}

fn one(reply: Response<Bytes>) -> Response<BoxStream<Bytes>> {
    reply.map(|bytes| Box::pin(once(Ok(bytes))) as _)
}

fn many<R: 'static>(
    replies: Response<impl Stream<Item = Result<R, Status>> + Send + 'static>,
    encode: fn(R) -> Bytes,
) -> Response<BoxStream<Bytes>> {
    replies.map(|replies| Box::pin(replies.map(move |reply| reply.map(encode).map_err(with_short_text))) as _)
}

/// The handler of one call, in the form that tonic takes.
struct Once<Q>(Option<Box<dyn FnOnce(Request<Q>) -> Replies + Send>>);

impl<Q> Once<Q> {
    fn handle(&mut self, request: Request<Q>) -> Replies {
        let replies = self.0.take().expect("tonic calls it once")(request);
        Box::pin(async move { replies.await.map_err(with_short_text) })
    }
}

impl ServerStreamingService<Bytes> for Once<Bytes> {
    type Response = Bytes;
    type ResponseStream = BoxStream<Bytes>;
    type Future = Replies;

    fn call(&mut self, request: Request<Bytes>) -> Replies {
        self.handle(request)
    }
}

impl<Q> StreamingService<Q> for Once<Streaming<Q>> {
    type Response = Bytes;
    type ResponseStream = BoxStream<Bytes>;
    type Future = Replies;

    fn call(&mut self, request: Request<Streaming<Q>>) -> Replies {
        self.handle(request)
    }
}
