"""An SMTP server on loopback, for tests: mail_server.py PORT FOLDER

It prints its port. Python's own parser reads each message, which becomes a line of JSON in FOLDER/messages, with its
attachment beside that. Some recipients are special: nobody@ is refused, later@ is deferred, spam@ is refused after its
message, and the first message to stall@ is kept but never answered.
"""

import asyncio
import json
import sys
from email import message_from_bytes, policy
from pathlib import Path

from aiosmtpd.smtp import SMTP, Envelope

REFUSALS = {"nobody": "550 5.1.1 no such user", "later": "450 4.2.0 try again later"}


class Handler:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.has_stalled = False

    async def handle_RCPT(self, _server: SMTP, _session: object, envelope: Envelope, address: str, _: object) -> str:
        if refusal := REFUSALS.get(address.split("@")[0]):
            return refusal
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server: SMTP, _session: object, envelope: Envelope) -> str:
        user = envelope.rcpt_tos[0].split("@")[0]
        if user == "spam":
            return "554 5.7.1 taken for spam"
        self.keep(envelope)
        if user == "stall" and not self.has_stalled:
            self.has_stalled = True
            await asyncio.Event().wait()
        return "250 queued"

    def keep(self, envelope: Envelope) -> None:
        message = message_from_bytes(envelope.content, policy=policy.default)
        record = {name.lower(): str(value) for name, value in message.items()}
        record |= {
            "recipients": " ".join(envelope.rcpt_tos),
            "text": (message.get_body() or message).get_content(),
            "attachment": "",
        }
        for part in message.iter_attachments():
            record["attachment"] = Path(part.get_filename("attachment")).name
            (self.folder / record["attachment"]).write_bytes(part.get_content())
        with (self.folder / "messages").open("a", encoding="utf-8") as messages:
            messages.write(json.dumps(record) + "\n")


async def main() -> None:
    handler = Handler(Path(sys.argv[2]))
    loop = asyncio.get_running_loop()
    server = await loop.create_server(lambda: SMTP(handler, hostname="mail.test"), "127.0.0.1", int(sys.argv[1]))
    print(server.sockets[0].getsockname()[1], flush=True)
    # It ends with whoever started it.
    await loop.run_in_executor(None, sys.stdin.read)


asyncio.run(main())
