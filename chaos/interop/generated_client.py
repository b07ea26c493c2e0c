"""Uses a node through the package that openapi-python-client has generated from the node's description.

Arguments: HOST:PORT, a token, and the path of authorities.pem. Prints what it was told, as JSON.
"""

import importlib
import json
import ssl
import sys
from typing import Any


def main() -> None:
    address, token, authorities = sys.argv[1:]
    package = importlib.import_module("hearth_client")
    models = importlib.import_module("hearth_client.models")
    trust = ssl.create_default_context(cafile=authorities)
    client = package.AuthenticatedClient(base_url=f"https://{address}", token=token, verify_ssl=trust)

    def call(service: str, method: str, body: object) -> Any:
        operation = importlib.import_module(f"hearth_client.api.{service}.{service}_{method}")
        return operation.sync(client=client, body=body)

    status = call("cluster", "status", models.StatusRequest())
    line = models.LineSpec(name="generated", endpoint="tcp://127.0.0.1:1", baud=2400)
    imported = call("lines", "import", models.ImportLinesRequest(lines=[line]))
    lines = call("lines", "list", models.ListLinesRequest()).lines
    first = call("readings", "feed", models.FeedRequest(limit=1))
    second = call("readings", "feed", models.FeedRequest(cursor=first.cursor))
    stream = call("readings", "export", models.ExportReadingsRequest())
    parts = [models.ExportPart.from_dict(json.loads(text)) for text in stream.payload]
    told = {
        "role": status.nodes[0].role,
        "created": imported.created,
        "lines": sorted(line.name for line in lines),
        "meters": sorted({row.meter for row in first.rows + second.rows if row.energy_joule is not None}),
        "exported": sorted({row.meter for part in parts for row in part.rows}),
        "refusal": call("meters", "get", models.GetMeterRequest(name="none")).code,
    }
    print(json.dumps(told))


if __name__ == "__main__":
    main()
