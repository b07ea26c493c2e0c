"""Prints the heat readings of a period as CSV, with each meter's address. See docs/guide/api.md."""

import argparse
import csv
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any

import grpc
from google.protobuf.descriptor_pool import DescriptorPool
from google.protobuf.message_factory import GetMessageClass
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import ProtoReflectionDescriptorDatabase

JOULES_PER_KWH = 3_600_000


class Hearth:
    """Calls any RPC by name. The message types come from the node, by server reflection."""

    def __init__(self, address: str, ca: bytes, token: str) -> None:
        tls, bearer = grpc.ssl_channel_credentials(ca), grpc.access_token_call_credentials(token)
        any_size = [("grpc.max_receive_message_length", -1)]
        self.channel = grpc.secure_channel(address, grpc.composite_channel_credentials(tls, bearer), any_size)
        self.pool = DescriptorPool(ProtoReflectionDescriptorDatabase(self.channel))

    def call(self, service: str, name: str, **fields: object) -> Any:
        """Returns the reply, or an iterator of replies if the RPC streams."""
        method = self.pool.FindServiceByName(f"hearth.admin.v1.{service}").methods_by_name[name]
        request, reply = GetMessageClass(method.input_type), GetMessageClass(method.output_type)
        bind = self.channel.unary_stream if method.server_streaming else self.channel.unary_unary
        rpc: Any = bind(f"/hearth.admin.v1.{service}/{name}", request.SerializeToString, reply.FromString)
        return rpc(request(**fields), timeout=None if method.server_streaming else 30)


def meters(hearth: Hearth, selector: str) -> Iterator[Any]:
    """Follows the page tokens to the end of the list."""
    token = ""
    while True:
        page = hearth.call("Meters", "List", selector=selector, page_token=token)
        yield from page.meters
        token = page.next_page_token
        if not token:
            return


def readings(hearth: Hearth, selector: str, start: int, end: int) -> Iterator[Any]:
    """An export is complete only if its last part has the number of rows received."""
    received = 0
    # `from` is a keyword in Python.
    for part in hearth.call("Readings", "Export", selector=selector, **{"from": start, "to": end}):
        yield from part.rows
        received += len(part.rows)
        if part.HasField("total") and part.total == received:
            return
    sys.exit("the export was cut short: run it again")


def unix_ms(text: str) -> int:
    """Parses an ISO 8601 time, which is in UTC unless it has an offset."""
    time = datetime.fromisoformat(text)
    return int(time.replace(tzinfo=time.tzinfo or UTC).timestamp() * 1000)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("address", help="HOST:PORT of any node")
    parser.add_argument("ca", type=Path, help="the cluster's authorities.pem")
    parser.add_argument("token", type=Path, help="a file with the token")
    parser.add_argument("start", type=unix_ms, help="such as 2026-11-01 or 2026-11-01T00:00+08:00")
    parser.add_argument("end", type=unix_ms, help="exclusive")
    parser.add_argument("--selector", default="", help="such as station=S1")
    args = parser.parse_args()

    try:
        hearth = Hearth(args.address, args.ca.read_bytes(), args.token.read_text().strip())
        addresses = {meter.id: meter.spec.address for meter in meters(hearth, args.selector)}
        output = csv.writer(sys.stdout, lineterminator="\n")
        output.writerow(["meter", "address", "slot", "kwh"])
        for row in readings(hearth, args.selector, args.start, args.end):
            slot = datetime.fromtimestamp(row.slot / 1000, UTC).isoformat()
            kwh = f"{Decimal(row.energy_joule) / JOULES_PER_KWH:.3f}" if row.HasField("energy_joule") else ""
            output.writerow([row.meter, addresses.get(row.meter_id, ""), slot, kwh])
    except OSError as error:
        sys.exit(str(error))
    except grpc.RpcError as error:
        sys.exit(f"{error.code().name}: {error.details()}")


if __name__ == "__main__":
    main()
