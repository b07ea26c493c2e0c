//! What the generated clients call: one function for each of gRPC's four kinds of method.

use std::pin::Pin;

use prost::bytes::Bytes;
use tonic::client::{Grpc, GrpcService};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::codegen::tokio_stream::{Stream, StreamExt as _};
use tonic::codegen::{Body, StdError};
use tonic::{Request, Response, Status, Streaming};

use super::method::{Method, Receives};

/// A call that is made when it is awaited.
pub type Call<'a, R> = Pin<Box<dyn Future<Output = Result<Response<R>, Status>> + Send + 'a>>;

/// A channel to a node.
pub trait Transport:
    GrpcService<
        tonic::body::Body,
        Future: Send,
        ResponseBody: Body<Data = Bytes, Error: Into<StdError> + Send> + Send + 'static,
    > + Send
{
}

impl<T> Transport for T where
    T: GrpcService<
            tonic::body::Body,
            Future: Send,
            ResponseBody: Body<Data = Bytes, Error: Into<StdError> + Send> + Send + 'static,
        > + Send
{
}

macro_rules! client {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Debug, Clone)]
        pub struct $name<T> {
            grpc: tonic::client::Grpc<T>,
        }

        impl<T> $name<T> {
            pub fn new(transport: T) -> Self {
                Self { grpc: tonic::client::Grpc::new(transport) }
            }

            /// The default is 4 MiB.
            #[must_use]
            pub fn max_decoding_message_size(self, bytes: usize) -> Self {
                Self { grpc: self.grpc.max_decoding_message_size(bytes) }
            }

            /// By default there is no limit.
            #[must_use]
            pub fn max_encoding_message_size(self, bytes: usize) -> Self {
                Self { grpc: self.grpc.max_encoding_message_size(bytes) }
            }
        }
    };
}
pub(super) use client;

pub(super) fn unary<'a, Q, R>(
    grpc: &'a mut Grpc<impl Transport>,
    method: &'static Method<Q, R>,
    request: Request<Q>,
) -> Call<'a, R> {
    decoded(unary_bytes(grpc, method.path, request.map(method.request.encode)), method.reply.decode)
}

fn unary_bytes<'a>(grpc: &'a mut Grpc<impl Transport>, path: &'static str, request: Request<Bytes>) -> Call<'a, Bytes> {
    Box::pin(async move { ready(grpc).await?.unary(request, PathAndQuery::from_static(path), Receives(Ok)).await })
}

pub(super) fn server_streaming<'a, Q, R: Send + Sync>(
    grpc: &'a mut Grpc<impl Transport>,
    method: &'static Method<Q, R>,
    request: Request<Q>,
) -> Call<'a, Streaming<R>> {
    let (request, codec) = (request.map(method.request.encode), Receives(method.reply.decode));
    let path = PathAndQuery::from_static(method.path);
    Box::pin(async move { ready(grpc).await?.server_streaming(request, path, codec).await })
}

pub(super) fn client_streaming<'a, Q, R>(
    grpc: &'a mut Grpc<impl Transport>,
    method: &'static Method<Q, R>,
    request: Request<impl Stream<Item = Q> + Send + 'static>,
) -> Call<'a, R> {
    let (request, path) = (encoded(request, method.request.encode), PathAndQuery::from_static(method.path));
    let call = async move { ready(grpc).await?.client_streaming(request, path, Receives(Ok)).await };
    decoded(Box::pin(call), method.reply.decode)
}

pub(super) fn streaming<'a, Q, R: Send + Sync>(
    grpc: &'a mut Grpc<impl Transport>,
    method: &'static Method<Q, R>,
    request: Request<impl Stream<Item = Q> + Send + 'static>,
) -> Call<'a, Streaming<R>> {
    let (request, path) = (encoded(request, method.request.encode), PathAndQuery::from_static(method.path));
    let codec = Receives(method.reply.decode);
    Box::pin(async move { ready(grpc).await?.streaming(request, path, codec).await })
}

async fn ready<T: Transport>(grpc: &mut Grpc<T>) -> Result<&mut Grpc<T>, Status> {
    grpc.ready().await.map_err(|error| Status::unknown(format!("Service was not ready: {}", error.into())))?;
    Ok(grpc)
}

fn encoded<Q: 'static>(
    request: Request<impl Stream<Item = Q> + Send + 'static>,
    encode: fn(Q) -> Bytes,
) -> Request<Pin<Box<dyn Stream<Item = Bytes> + Send>>> {
    request.map(|messages| Box::pin(messages.map(encode)) as _)
}

fn decoded<R: 'static>(call: Call<'_, Bytes>, decode: fn(Bytes) -> Result<R, Status>) -> Call<'_, R> {
    Box::pin(async move {
        let (metadata, bytes, extensions) = call.await?.into_parts();
        Ok(Response::from_parts(metadata, decode(bytes)?, extensions))
    })
}
