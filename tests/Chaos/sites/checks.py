"""Compares a site that has taken over with the history of the applications."""

import contextlib
import json
import math
import time
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from confluent_kafka import Consumer, Message, TopicPartition
from deployment import (
    CAPTURE,
    COMPATIBILITY,
    EXPORT,
    IDLE_GROUP,
    LARGE,
    LARGE_AMOUNT,
    PARTITIONS,
    PAYMENTS,
    TOTALS,
    Deployment,
)
from endpoint import SINK, WEBHOOK
from load import ACKNOWLEDGE, DELAY, DELAY_SECONDS, EVENTS, INPUTS, JOBS, ORDERS, POSTPONE, REJECT, WORK, fate
from orders import SUBJECT, OrderCodec, plain_order
from shop import read_topic
from sites import CONNECT, REGISTRY, REST, Client, Site
from verdict import Verdict, listed

# The time in which a webhook stores the result of a request that the endpoint has received.
WEBHOOK_STORE_SECONDS = 10


@dataclass
class Guarantee:
    """The part of the history that the next site must have."""

    # For each input topic, the records that were acknowledged before this time must exist.
    records_until: dict[str, float]
    # Work that the queue confirmed before this time must not be repeated.
    work_until: float
    # The events that the webhook and the sink must not repeat.
    finished_events: dict[str, set[int]]
    # The time at which the previous site stopped its work.
    switched: float = math.inf
    is_failover: bool = False
    # The output of the command that made the site active.
    report: str = ""


@dataclass
class Checks:
    deployment: Deployment
    verdict: Verdict
    # The numbers of the records in each input topic, as of the last check.
    stored: dict[str, set[int]] = field(default_factory=dict)
    # The results of the queries that a failover has stopped with a cause.
    stopped_queries: set[str] = field(default_factory=set)
    # The operator has accepted that the stream query is inexact up to this order.
    last_inexact_order: int = 0
    # The repeated changes and dead letters that an earlier step has allowed.
    _repeated_changes: Counter[int] = field(default_factory=Counter)
    _repeated_letters: set[int] = field(default_factory=set)

    def everything_so_far(self) -> Guarantee:
        finished = {sender: self.deployment.endpoint.received(sender) for sender in (WEBHOOK, SINK)}
        return Guarantee(dict.fromkeys(INPUTS, math.inf), time.time(), finished)

    def committed_so_far(self) -> Guarantee:
        """Under load, the webhook and the sink have made requests whose results they have not stored yet."""
        now = time.time()
        offsets = committed_offsets(self.deployment.site, f"connect-{EXPORT}", EVENTS)
        events = dict(self.deployment.producers.acknowledged[EVENTS])
        finished = {
            SINK: {number for number, event in events.items() if event.offset < offsets[event.partition]},
            WEBHOOK: self.deployment.endpoint.received(WEBHOOK, before=now - WEBHOOK_STORE_SECONDS),
        }
        return Guarantee(dict.fromkeys(INPUTS, now), now, finished)

    def check_records(self, required_until: dict[str, float]) -> int:
        """Returns the number of acknowledged records that are lost, and removes them from the history."""
        return sum(self._check_topic(topic, required_until[topic]) for topic in INPUTS)

    def check_definitions(self) -> None:
        config = self.deployment.site.admin.call("GET", REGISTRY, f"/config/{SUBJECT}")
        self.verdict.require(config["compatibilityLevel"] == COMPATIBILITY, f"The subject's config is {config}.")
        # MirrorMaker 2 once left out offsets of 0, so that such a group skipped all records (KAFKA-10048).
        offsets = committed_offsets(self.deployment.site, IDLE_GROUP, ORDERS)
        self.verdict.require(offsets == [0] * PARTITIONS, f"The group {IDLE_GROUP} has the offsets {offsets}.")

    def check_queries_run(self, guarantee: Guarantee) -> None:
        found = queries(self.deployment.site)
        self.verdict.require_none("Missing queries", {TOTALS, LARGE} - found.keys())
        for topic, query in found.items():
            if topic in self.stopped_queries:
                self.verdict.require(query["state"] == "PAUSED", f"The stopped {query['id']} is {query['state']}.")
            elif query["state"] == "PAUSED" and guarantee.is_failover:
                self.stopped_queries.add(topic)
                is_reported = f"query {query['id']} is paused" in guarantee.report
                self.verdict.require(is_reported, f"The failover did not report that {query['id']} is paused.")
            if topic in self.stopped_queries:
                description = self.deployment.site.admin.sql(f"EXPLAIN {query['id']};")["queryDescription"]
                cause = description.get("warning") or description.get("queryErrors")
                self.verdict.require(cause, f"{query['id']} is paused, and EXPLAIN has no cause.")
                print(f"  {query['id']} stays paused: {cause}")

    def check_results(self, guarantee: Guarantee) -> None:
        """Waits until all services have processed their input. The worker must be draining the queue."""
        self.verdict.eventually(
            self._unfinished_jobs,
            self._wrong_queue_status,
            self._undelivered_events,
            self._wrong_totals,
            self._wrong_large_orders,
            self._missing_changes,
        )
        self._check_repeated_jobs(guarantee)
        self._check_dead_letters(guarantee)
        self._check_repeated_changes(guarantee)
        endpoint = self.deployment.endpoint
        for sender, finished in guarantee.finished_events.items():
            repeated = finished & endpoint.received(sender, after=guarantee.switched)
            self.verdict.require_none(f"The {sender} repeated events", repeated)
        while endpoint.violations:
            self.verdict.fail(endpoint.violations.pop())

    def changes(self) -> Counter[int]:
        return Counter(json.loads(one.value())["after"]["id"] for one in read(self.deployment.shop, PAYMENTS))

    def _check_topic(self, topic: str, required_until: float) -> int:
        shop, producers, verdict = self.deployment.shop, self.deployment.producers, self.verdict
        records = read(shop, topic)
        places = {int(one.key()): (one.partition(), one.offset()) for one in records}
        verdict.require(len(places) == len(records), f"{topic} has {len(records) - len(places)} duplicates.")
        verdict.require_none(f"{topic} has records that were lost or never sent", places.keys() - producers.sent[topic])
        decode, expected = json.loads, lambda number: {"number": number}
        if topic == ORDERS:
            decode, expected = OrderCodec(shop).decode, plain_order
        changed = [int(one.key()) for one in records if decode(one.value()) != expected(int(one.key()))]
        verdict.require_none(f"{topic} has changed or undecryptable values", changed)

        acknowledged = producers.acknowledged[topic]
        lost = {number: acknowledged.pop(number) for number in acknowledged.keys() - places.keys()}
        moved = [number for number, one in acknowledged.items() if places[number] != (one.partition, one.offset)]
        verdict.require_none(f"{topic} has records at other offsets", moved)
        unreported = [number for number, one in lost.items() if one.time < required_until]
        verdict.require_none(f"{topic} lost records without a report", unreported)
        last = {one.partition(): one.offset() for one in records}
        gaps = [number for number, one in lost.items() if one.offset < last.get(one.partition, -1)]
        verdict.require_none(f"{topic} has gaps", gaps)
        self.stored[topic], producers.sent[topic] = set(places), set(places)
        return len(lost)

    def _jobs(self, wanted: str) -> set[int]:
        return {job for job in self.stored[JOBS] - self.deployment.worker.redriven if fate(job) == wanted}

    def _unfinished_jobs(self) -> str | None:
        unfinished = self.stored[JOBS] - self._jobs(REJECT) - self._jobs(POSTPONE) - self.deployment.worker.processed
        return listed("The queue did not deliver jobs", [(job, fate(job)) for job in unfinished])

    def _wrong_queue_status(self) -> str | None:
        status = self.deployment.shop.call("GET", REST, WORK)["status"]
        if status["backlog"] or status["in_flight"]:
            return f"The queue has a backlog of {status['backlog']}, and {status['in_flight']} jobs in flight."
        # A job that is delivered again can be delayed twice. _check_repeated_jobs limits those deliveries.
        jobs = self._jobs(POSTPONE)
        deliveries = sum(job in jobs for job, _ in list(self.deployment.worker.deliveries))
        if not len(jobs) <= status["delayed"] <= deliveries:
            return f"The queue has {status['delayed']} delayed jobs after {deliveries} deliveries of {len(jobs)}."
        return None

    def _check_repeated_jobs(self, guarantee: Guarantee) -> None:
        worker = self.deployment.worker
        last = {one.job: one for one in list(worker.outcomes) if one.confirmed < guarantee.work_until}
        repeated, early = set(), set()
        for job, delivered in list(worker.deliveries):
            if delivered < guarantee.switched or job not in last:
                continue
            if last[job].action in (ACKNOWLEDGE, REJECT):
                repeated.add((job, last[job].action))
            elif last[job].action != DELAY or delivered < last[job].requested + DELAY_SECONDS:
                early.add((job, last[job].action))
        self.verdict.require_none("The queue repeated finished jobs", repeated)
        self.verdict.require_none("The queue delivered delayed jobs early", early)

    def _check_dead_letters(self, guarantee: Guarantee) -> None:
        letters = Counter(job_of(letter) for letter in dead_letters(self.deployment.shop))
        worker = self.deployment.worker
        self.verdict.require_none("Missing dead letters", self._jobs(REJECT) - letters.keys())
        # The dead-letter topic can be ahead of the other copies, so it can have the letter of a lost or repeated job.
        self._repeated_letters |= {
            one.job
            for one in worker.outcomes
            if one.action == REJECT and guarantee.work_until <= one.confirmed and one.requested < guarantee.switched
        }
        extra = (letters - Counter(self._jobs(REJECT))).keys() - self._repeated_letters
        self.verdict.require_none("Repeated or unexpected dead letters", extra)

    def _undelivered_events(self) -> str | None:
        endpoint = self.deployment.endpoint
        missing = [
            (sender, one) for sender in (WEBHOOK, SINK) for one in self.stored[EVENTS] - endpoint.received(sender)
        ]
        return listed("Undelivered events", missing)

    def _wrong_totals(self) -> str | None:
        if TOTALS in self.stopped_queries:
            return None
        expected: dict[str, dict[str, int]] = {}
        for order in map(plain_order, self.stored[ORDERS]):
            total = expected.setdefault(order["customer"], {"ORDERS": 0, "AMOUNT": 0})
            total["ORDERS"] += 1
            total["AMOUNT"] += order["amount"]
        rows = {one.key().decode(): json.loads(one.value() or "null") for one in read(self.deployment.shop, TOTALS)}
        wrong = [key for key in rows.keys() | expected.keys() if rows.get(key) != expected.get(key)]
        return listed("Wrong totals", [f"{key}: {rows.get(key)} instead of {expected.get(key)}" for key in wrong])

    def _wrong_large_orders(self) -> str | None:
        if LARGE in self.stopped_queries:
            return None
        expected = Counter(number for number in self.stored[ORDERS] if plain_order(number)["amount"] > LARGE_AMOUNT)
        actual = Counter(json.loads(one.value())["NUMBER"] for one in read(self.deployment.shop, LARGE))
        wrong = [number for number in (expected - actual) + (actual - expected) if number > self.last_inexact_order]
        return listed("The stream query lacks or repeats orders", wrong)

    def _missing_changes(self) -> str | None:
        rows = set(map(int, self.deployment.postgres.sql("SELECT id FROM payments").split()))
        state = connector_state(self.deployment.site, CAPTURE)
        return listed(f"Change capture is {state}, and lacks rows", rows - self.changes().keys())

    def _check_repeated_changes(self, guarantee: Guarantee) -> None:
        changes = self.changes()
        repeats = changes - Counter(changes.keys())
        if not guarantee.is_failover:
            self.verdict.require_none("Change capture repeated rows", repeats - self._repeated_changes)
        self._repeated_changes = repeats


def read(client: Client, topic: str) -> list[Message]:
    partitions = client.call("GET", REST, f"/v3/topics/{topic}")["partitions_count"]
    return read_topic(client, topic, partitions, "shop")


def committed_offsets(site: Site, group: str, topic: str) -> list[int]:
    with contextlib.closing(Consumer({**site.admin.kafka(), "group.id": group})) as consumer:
        partitions = [TopicPartition(topic, number) for number in range(PARTITIONS)]
        return [one.offset for one in consumer.committed(partitions, timeout=60)]


def dead_letters(client: Client) -> list[dict[str, Any]]:
    return client.call("GET", REST, f"{WORK}/dead-letters?from_offset=0&max_records=1000")["data"]


def job_of(letter: dict[str, Any]) -> int:
    return letter["record"]["value"]["data"]["number"]


def queries(site: Site) -> dict[str, dict[str, Any]]:
    """The persistent queries by the topics of their results."""
    return {query["sinkKafkaTopics"][0]: query for query in site.admin.sql("SHOW QUERIES;")["queries"]}


def connector_state(site: Site, name: str) -> tuple[str, str]:
    """The state and the error of the connector's task, or the connector's state while it has no task."""
    status = site.admin.call("GET", CONNECT, f"/connectors/{name}/status")
    if status["connector"]["state"] == "RUNNING" and not status["tasks"]:
        return "UNASSIGNED", ""
    part = status["tasks"][0] if status["tasks"] else status["connector"]
    return part["state"], part.get("trace", "")
