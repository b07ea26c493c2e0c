"""Makes the calls of every_reply.txt, and validates each reply against the node's OpenAPI description.

Arguments: HOST:PORT, a token, the path of authorities.pem, and the plant's present day.
A call that only reads is also made by GET.
"""

import datetime
import http.client
import json
import re
import socket
import ssl
import sys
import time
import urllib.parse
from pathlib import Path
from typing import Any

import jsonschema  # type: ignore[import-untyped, import-not-found, unused-ignore]

PREFIX = "/api/v1/"
PATIENCE_S = 60
PAUSE_S = 0.1
# What the administrator's token cannot do, and the call whose token can.
TOKEN_SOURCES = {PREFIX + "Access/ChangePassword": "Access/Login", "/push": "Radio/CreateDeliveryToken"}


class Node:
    """Makes calls, and remembers the last reply of each."""

    def __init__(self, address: str, token: str, authorities: str) -> None:
        self.address = address
        self.token = token
        self.trust = ssl.create_default_context(cafile=authorities)
        self.replies: dict[str, Any] = {}
        # A gateway that takes connections, and has no meters.
        self.gateway = socket.create_server(("127.0.0.1", 0))
        self.description = json.load(self.send("GET", PREFIX + "openapi.json"))
        # A client ignores a field that is not described, so only this finds one.
        for schema in self.description["components"]["schemas"].values():
            schema["additionalProperties"] = False

    def send(self, method: str, path: str, body: str | None = None) -> http.client.HTTPResponse:
        connection = http.client.HTTPSConnection(self.address, context=self.trust, timeout=PATIENCE_S)
        token = self.replies[TOKEN_SOURCES[path]]["token"] if path in TOKEN_SOURCES else self.token
        connection.request(method, path, body, {"authorization": f"Bearer {token}", "hearth-reason": "a test"})
        return connection.getresponse()

    def validate(self, value: object, schema: dict[str, Any]) -> None:
        validator = jsonschema.Draft202012Validator({**schema, "components": self.description["components"]})
        for error in validator.iter_errors(value):
            raise ValueError(f"{error.json_path}: {error.message[:300]}")

    def call(self, method: str, name: str, request: dict[str, Any]) -> str:
        """Return the code of the call's error, or "ok"."""
        operation = self.description["paths"][PREFIX + name][method.lower()]
        if method == "POST":
            self.validate(request, operation["requestBody"]["content"]["application/json"]["schema"])
            response = self.send(method, PREFIX + name, json.dumps(request))
        else:
            response = self.send(method, f"{PREFIX}{name}?{query(request, operation['parameters'])}")
        content = operation["responses"]["200"]["content"]
        with response:
            if response.status != http.HTTPStatus.OK:
                error = json.load(response)
                self.validate(error, {"$ref": "#/components/schemas/Error"})
                return f"{error['code']} ({error['error']})"
            if "*/*" in content:
                is_file = "filename=" in response.headers["content-disposition"] and response.read()
                return "ok" if is_file else "no file"
            described = content[response.headers["content-type"]]
            is_endless = "Watch" in name or "Trace" in name
            for line in [response.readline()] if is_endless else response.readlines():
                self.replies[name] = json.loads(line)
                # The first choice of a stream's line is its message, and the second an error.
                self.validate(
                    self.replies[name], described.get("x-oai-itemSchema", {}).get("anyOf", [described["schema"]])[0]
                )
        return "ok" if name in self.replies else "no message"


def query(request: dict[str, Any], parameters: list[dict[str, Any]]) -> str:
    """Write a request as the description of its GET says."""
    pairs = {}
    for parameter in parameters:
        value: Any = request
        for key in parameter.get("name", "").split("."):
            value = value.get(key) if value else None
        if value is not None:
            pairs[parameter["name"]] = json.dumps(value) if "content" in parameter or isinstance(value, bool) else value
    return urllib.parse.urlencode(pairs, doseq=True)


def filled(text: str, node: Node, today: datetime.date) -> dict[str, Any]:
    """Parse a request, with each <...> in it replaced as every_reply.txt says."""

    def value(match: re.Match[str]) -> str:
        kind, _, rest = match[1].partition(" ")
        if kind == "gateway":
            return json.dumps(f"tcp://127.0.0.1:{node.gateway.getsockname()[1]}")
        if kind == "hex":
            return json.dumps(rest.replace("|", "\n").encode().hex())
        if kind in {"day", "month", "ms"}:
            day = today + datetime.timedelta(days=int(rest))
            zone = datetime.timezone(datetime.timedelta(hours=-int(node.replies["Plant/GetCalendar"]["zone"][7:] or 0)))
            unix_ms = int(datetime.datetime.combine(day, datetime.time(), zone).timestamp()) * 1000
            return json.dumps({"day": f"{day}", "month": f"{day:%Y-%m}", "ms": unix_ms}[kind])
        found = node.replies[kind]
        for key in rest.split("."):
            found = found[int(key) if key.isdigit() else key]
        return json.dumps(found)

    request: dict[str, Any] = json.loads(re.sub(r"<([^<>]+)>", value, text or "{}"))
    return request


def try_line(node: Node, line: str, today: datetime.date) -> None:
    """Raise an error unless the line's call ends as it says."""
    call, _, expected = line.partition(" => ")
    name, _, text = call.partition(" ")
    if name == "/push":
        node.send("POST", name, text).read()
        return
    request = filled(text, node, today)
    kind, _, awaited = expected.partition(" ")
    for method in [method.upper() for method in node.description["paths"][PREFIX + name]]:
        deadline = time.monotonic() + PATIENCE_S
        while True:
            outcome = node.call(method, name, request)
            code = outcome.split()[0]
            is_empty = kind == "has" and code == "ok" and not node.replies[name][awaited]
            if not is_empty and (kind, awaited) != ("after", code):
                break
            if time.monotonic() > deadline:
                raise ValueError(f"waited in vain: {expected}")
            time.sleep(PAUSE_S)
        if code != (awaited if kind == "refused" else "ok"):
            raise ValueError(f"{method}: {outcome}")


def main() -> None:
    address, token, authorities, today = sys.argv[1:]
    node = Node(address, token, authorities)
    lines = [line for line in Path(__file__).with_suffix(".txt").read_text().splitlines() if line and line[0] != "#"]
    calls = {
        path.removeprefix(PREFIX) for path, operations in node.description["paths"].items() if "post" in operations
    }
    faults = [f"{name}: add it to every_reply.txt" for name in sorted(calls - {line.split()[0] for line in lines})]
    for line in lines:
        try:
            try_line(node, line, datetime.date.fromisoformat(today))
        except (ValueError, LookupError, TypeError, OSError) as error:
            faults.append(f"{line.split()[0]}: {error!r}")
    if faults:
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    main()
