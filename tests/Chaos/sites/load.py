"""The applications: HTTP producers, a queue worker and a database writer, with a history of what they have done."""

import contextlib
import itertools
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from harness.stores import Postgres
from orders import OrderCodec
from sites import REST, Client, SiteLostError

ORDERS, JOBS, EVENTS = "orders", "jobs", "events"
INPUTS = [ORDERS, JOBS, EVENTS]
WORK = "/v3/queues/work"
PAUSE_SECONDS = 0.15
DELAY_SECONDS = 40
DAY_MS = 86_400_000
# The worker holds a job in flight, or delays it, until it drains the queue. It postpones a job beyond the campaign.
ACKNOWLEDGE, REJECT, HOLD, DELAY, POSTPONE = FATES = ["acknowledge", "reject", "hold", "delay", "postpone"]


def fate(job: int) -> str:
    return FATES[job % 7] if job % 7 < len(FATES) else ACKNOWLEDGE


class Loop:
    """Repeats an action in a thread, until it is stopped or its site is destroyed."""

    def __init__(self, action: Callable[[], object], pause_seconds: float) -> None:
        self._stopped = threading.Event()
        pool = ThreadPoolExecutor(1)
        self._task: Future[None] = pool.submit(self._run, action, pause_seconds)
        pool.shutdown(wait=False)

    def stop(self) -> None:
        self._stopped.set()
        self._task.result()

    def _run(self, action: Callable[[], object], pause_seconds: float) -> None:
        with contextlib.suppress(SiteLostError):
            while not self._stopped.wait(pause_seconds):
                action()


@dataclass(frozen=True)
class Written:
    partition: int
    offset: int
    time: float


class Producers:
    def __init__(self, postgres: Postgres) -> None:
        self._postgres = postgres
        self._numbers = {topic: itertools.count(1) for topic in INPUTS}
        self.sent: dict[str, set[int]] = {topic: set() for topic in INPUTS}
        self.acknowledged: dict[str, dict[int, Written]] = {topic: {} for topic in INPUTS}

    def start(self, client: Client, key_version: int) -> list[Loop]:
        codec = OrderCodec(client)
        return [
            Loop(lambda: self._post(client, ORDERS, lambda n: codec.encrypted(n, key_version)), PAUSE_SECONDS),
            Loop(lambda: self._post(client, JOBS, lambda n: {"number": n}), PAUSE_SECONDS),
            Loop(lambda: self._post(client, EVENTS, lambda n: {"number": n}), PAUSE_SECONDS),
        ]

    def start_payments(self) -> Loop:
        return Loop(lambda: self._postgres.sql("INSERT INTO payments (amount) VALUES (1), (2)"), 0.4)

    def _post(self, client: Client, topic: str, value_of: Callable[[int], object]) -> None:
        number = next(self._numbers[topic])
        value = value_of(number)
        self.sent[topic].add(number)
        result = client.call("POST", REST, f"/v3/topics/{topic}/values?key={number}", value, key=str(number))
        self.acknowledged[topic][number] = Written(result["partition_id"], result["offset"], time.time())


@dataclass(frozen=True)
class Outcome:
    """A request of the worker that the queue has confirmed."""

    job: int
    action: str
    requested: float
    confirmed: float


class Worker:
    def __init__(self) -> None:
        self.deliveries: list[tuple[int, float]] = []
        self.outcomes: list[Outcome] = []
        # Includes the acknowledgements whose response was lost with the site.
        self.processed: set[int] = set()
        self.redriven: set[int] = set()

    def start(self, client: Client, visibility_ms: int) -> Loop:
        """Works more slowly than the producer, so that jobs are waiting."""
        return Loop(lambda: self._work(client, 2, visibility_ms, is_draining=False), 0.5)

    def drain(self, client: Client) -> Loop:
        return Loop(lambda: self._work(client, 100, 30_000, is_draining=True), 0.1)

    def _work(self, client: Client, count: int, visibility_ms: int, is_draining: bool) -> None:
        request = {"max_records": count, "wait_ms": 500, "visibility_timeout_ms": visibility_ms}
        batches: dict[str, dict[str, int]] = {}
        for message in client.call("POST", REST, f"{WORK}/messages:receive", request)["data"]:
            job = message["value"]["data"]["number"]
            self.deliveries.append((job, time.time()))
            action = fate(job)
            if job in self.redriven or (is_draining and action in (HOLD, DELAY)):
                action = ACKNOWLEDGE
            batches.setdefault(action, {})[message["receipt"]] = job
        batches.pop(HOLD, None)
        for action, jobs in batches.items():
            self._finish(client, action, jobs)

    def _finish(self, client: Client, action: str, jobs: dict[str, int]) -> None:
        body: dict[str, Any] = {"receipts": list(jobs)}
        route = action
        if action in (DELAY, POSTPONE):
            route = "retry"
            body["delay_ms"] = DELAY_SECONDS * 1000 if action == DELAY else DAY_MS
        if action == ACKNOWLEDGE:
            self.processed.update(jobs.values())
        requested = time.time()
        results = client.call("POST", REST, f"{WORK}/messages:{route}", body)["data"]
        for job, result in zip(jobs.values(), results, strict=True):
            if result["error_code"] == 200:
                self.outcomes.append(Outcome(job, action, requested, time.time()))
