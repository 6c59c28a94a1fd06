"""The HTTP endpoint that the webhook and the sink connector of every site call."""

import base64
import hmac
import json
import threading
import time
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from hosts import OPERATOR_ADDRESS
from sites import Site

WEBHOOK, SINK = "webhook", "sink"


@dataclass(frozen=True)
class Delivery:
    number: int
    time: float


class Endpoint(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__((OPERATOR_ADDRESS, 0), _Handler)
        self.deliveries: dict[str, list[Delivery]] = {WEBHOOK: [], SINK: []}
        # The only site in which each sender may run now.
        self.expected_site: dict[str, Site | None] = {WEBHOOK: None, SINK: None}
        self.violations: set[str] = set()
        self.webhook_secret = ""
        # An outage leaves the webhook with a backlog and with delayed messages.
        self.has_webhook_outage = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def url(self, sender: str) -> str:
        return f"http://{OPERATOR_ADDRESS}:{self.server_port}/{sender}"

    def expect(self, site: Site | None) -> None:
        self.expected_site = {WEBHOOK: site, SINK: site}

    def received(self, sender: str, after: float = 0, before: float = float("inf")) -> set[int]:
        return {one.number for one in list(self.deliveries[sender]) if after <= one.time < before}

    def handle_error(self, *_: object) -> None:
        """A destroyed site resets its connections. A delivery that is lost otherwise fails the checks."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Endpoint

    def do_POST(self) -> None:  # noqa: N802
        sender, address = self.path.strip("/"), self.client_address[0]
        body = self.rfile.read(int(self.headers["Content-Length"]))
        expected = self.server.expected_site[sender]
        if not expected or expected.address != address:
            self.server.violations.add(f"The {sender} ran in {address}, where it had to wait.")
        if sender == WEBHOOK and not self._is_signed(body):
            self.server.violations.add(f"The webhook of {address} did not sign with its original secret.")
        is_available = sender == SINK or not self.server.has_webhook_outage
        if is_available:
            self.server.deliveries[sender].append(Delivery(json.loads(body)["number"], time.time()))
        self.send_response(204 if is_available else 503)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass

    def _is_signed(self, body: bytes) -> bool:
        key = base64.b64decode(self.server.webhook_secret.removeprefix("whsec_"))
        content = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
        signature = base64.b64encode(hmac.digest(key, content, "sha256")).decode()
        return f"v1,{signature}" in self.headers["webhook-signature"].split()
