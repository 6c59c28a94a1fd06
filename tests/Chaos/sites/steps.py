"""The four steps of a round. Each follows the manual under load, and then checks the site that has taken over."""

import random
import re
import time
from datetime import datetime
from pathlib import Path

import capture
import manual
from checks import Checks, Guarantee, connector_state, dead_letters, job_of, queries, read
from deployment import CONNECTORS, EXPORT, LARGE, MIRRORED, NOTIFY, Deployment
from endpoint import SINK, WEBHOOK
from hosts import wait_for
from load import DAY_MS, EVENTS, INPUTS, ORDERS, WORK
from manual import BACKUP_GUIDE, FAILOVER, GO_BACK, LINK_GUIDE, LOST_CLUSTER, MOVE_IN, RUNBOOK
from sites import REST, Site
from standby import Standby
from verdict import Verdict, listed

# Three times the interval at which a link copies offsets. A failover may repeat only the work of this period.
COPY_SECONDS = 15
# A restored queue waits for the visibility timeout, whereas a link delivers messages in flight at once.
RESTORE_VISIBILITY_MS = 45_000


class Steps:
    def __init__(self, deployment: Deployment, standby: Site, verdict: Verdict, seed: int) -> None:
        self._deployment = deployment
        self._standby = standby
        self._verdict = verdict
        # The seed also selects the variants, so that any four consecutive rounds cover each of them.
        self._seed = seed
        self._numbers = random.Random(seed)
        self._checks = Checks(deployment, verdict)
        # The link that has made the active site active, and still exists there.
        self._last_link: str | None = None

    def move(self) -> None:
        source, target = self._deployment.site, self._standby
        self._deployment.start_load(DAY_MS)
        manual.create_link_user(source)
        report = manual.create_link(source, target, LINK_GUIDE.block(MOVE_IN, 1))
        manual.create_link(source, target, LINK_GUIDE.block(MOVE_IN, 2))
        Standby(target, self._deployment, self._verdict).prepare("move", report)
        self._promote("move")
        self._last_link = "move"

    def back(self) -> None:
        source, target = self._deployment.site, self._standby
        self._deployment.start_load(DAY_MS)
        manual.run(target, "platform sql --execute 'PAUSE ALL;'")
        manual.create_link_user(source)
        manual.create_link(source, target, LINK_GUIDE.block(GO_BACK, 1))
        Standby(target, self._deployment, self._verdict).prepare("back")
        self._promote("back")
        manual.run(source, LINK_GUIDE.block(MOVE_IN, 5))
        self._last_link = "back"

    def failover(self) -> None:
        deployment, source, target = self._deployment, self._deployment.site, self._standby
        deployment.start_load(DAY_MS)
        self._create_primary_link()
        guarantee = self._checks.committed_so_far()
        time.sleep(COPY_SECONDS)
        self._require_every_job_state()
        isolated_seconds, is_silent = [0, 1, 4][self._seed % 3], self._seed % 4 < 2
        print(f"  The primary is isolated for {isolated_seconds} s, and then {'silent' if is_silent else 'killed'}.")
        deployment.endpoint.has_webhook_outage = True
        time.sleep(self._numbers.uniform(1, 3))
        if isolated_seconds:
            source.isolate_from(target)
            time.sleep(isolated_seconds)
        source.destroy(is_silent)
        deployment.endpoint.has_webhook_outage = False
        guarantee.switched = time.time()
        deployment.endpoint.expect(target)
        guarantee.report = manual.run(target, RUNBOOK.block(FAILOVER, 2))
        deployment.stop_applications()
        deployment.site, self._standby = target, source
        offsets = manual.run(target, RUNBOOK.block(FAILOVER, 3), GROUP=f"connect-{EXPORT}")
        self._verdict.require(EVENTS in offsets, f"The sink's group has no offsets:\n{offsets}")
        guarantee.is_failover = True
        self._require_reported_loss(guarantee)
        guarantee.report += self._wait_for_outcomes(target, "primary")
        capture.repair_without_slot(self._checks)
        self._verify(guarantee)
        self._resume_stream_query()
        self._last_link = "primary"

    def restore(self) -> None:
        deployment, site = self._deployment, self._deployment.site
        deployment.start_load(RESTORE_VISIBILITY_MS)
        self._require_every_job_state()
        deployment.endpoint.has_webhook_outage = True
        time.sleep(self._numbers.uniform(1, 3))
        # The block's first statement drops the previous copy, and is omitted the first time.
        deployment.postgres.sql(BACKUP_GUIDE.block("Consistency", 1).splitlines()[1])
        guarantee = self._checks.committed_so_far()
        backup = Path.cwd() / "backup"
        manual.run(site, RUNBOOK.block(LOST_CLUSTER, 1), BACKUP=backup)
        deployment.endpoint.has_webhook_outage = False
        time.sleep(self._numbers.uniform(1, 3))
        site.destroy()
        self._standby.destroy()
        deployment.stop_applications()
        guarantee.switched = time.time()
        if self._seed % 4 in (1, 2):
            print("  The new cluster has another id and CA.")
            site.initialize()
        site.start()
        site.wait_until_ready()
        guarantee.report = manual.run(site, RUNBOOK.block(LOST_CLUSTER, 2), BACKUP=backup)
        Standby(site, deployment, self._verdict).create_credentials(guarantee.report)
        if self._last_link:
            is_named = manual.names(guarantee.report, self._last_link)
            self._verdict.require(is_named, f"The restore did not name the link {self._last_link}.")
            manual.run(site, f"platform links delete {self._last_link}")
        capture.repair_with_slot(self._checks)
        self._verify(guarantee)

    def _create_primary_link(self) -> None:
        source, target = self._deployment.site, self._standby
        # The runbook says to omit the topics for the services, and to add the registry.
        script = RUNBOOK.block(FAILOVER, 1).replace('--topic "$TOPICS"', '--source-schema-registry "$SOURCE_REGISTRY"')
        if self._last_link and self._seed % 2:
            print("  The standby keeps its topics, and gets a reversed link.")
            manual.run(target, "platform sql --execute 'PAUSE ALL;'")
            script = f"{script.strip()} --reverse"
        elif self._last_link:
            print("  The standby is installed again.")
            target.destroy()
            target.initialize()
            target.start()
            target.wait_until_ready()
        if self._last_link:
            manual.run(source, f"platform links delete {self._last_link}")
        manual.create_link_user(source)
        report = manual.create_link(source, target, f"{script.strip()} --dry-run")
        manual.create_link(source, target, script)
        Standby(target, self._deployment, self._verdict).prepare("primary", report)

    def _resume_stream_query(self) -> None:
        """Accepts the gap, as the query's cause suggests. The query must be exact for all later orders."""
        site, checks = self._deployment.site, self._checks
        if LARGE in checks.stopped_queries:
            manual.run(site, f"platform sql --execute 'RESUME {queries(site)[LARGE]['id']};'")
            checks.stopped_queries.remove(LARGE)
            checks.last_inexact_order = max(checks.stored[ORDERS])

    def _promote(self, link: str) -> None:
        deployment, source, target = self._deployment, self._deployment.site, self._standby
        endpoint = deployment.endpoint
        self._require_every_job_state()
        # The connectors stop first, so that the target must continue in the middle of their input.
        for name in CONNECTORS:
            manual.run(source, f"platform connectors stop {name}")
            wait_for(f"{name} to stop", lambda name=name: connector_state(source, name)[0] == "STOPPED")
        endpoint.expected_site[SINK] = None
        time.sleep(self._numbers.uniform(1, 3))
        deployment.stop_applications()
        report = manual.run(target, LINK_GUIDE.block(MOVE_IN, 4).replace("move", link))
        guarantee = self._checks.everything_so_far()
        guarantee.report, guarantee.switched = report, time.time()
        self._wait_for_outcomes(target, link)
        self._compare_topics(source, target)
        deployment.site, self._standby = target, source
        # The source's webhook still exists, so these events show if the target's webhook waits.
        deployment.produce_for(2)
        manual.run(source, "platform queues remove-webhook notify")
        endpoint.expect(target)
        deployment.put_webhook(target)
        for name in CONNECTORS:
            manual.run(target, f"platform connectors resume {name}")
        self._verify(guarantee)

    def _compare_topics(self, source: Site, target: Site) -> None:
        def dump(site: Site, topic: str) -> set[tuple[object, ...]]:
            return {
                (one.partition(), one.offset(), one.timestamp(), one.key(), one.value())
                for one in read(site.admin, topic)
            }

        for topic in MIRRORED:
            different = dump(source, topic) ^ dump(target, topic)
            self._verdict.require_none(f"{topic} differs between the sites", {one[:2] for one in different})
        # Only dead letters have headers. confluent_kafka 1.7 corrupts the interpreter when it returns a null header.
        self._verdict.require(dead_letters(source.admin) == dead_letters(target.admin), "The dead letters differ.")

    def _require_every_job_state(self) -> None:
        def has_every_state() -> bool:
            status = self._deployment.shop.call("GET", REST, WORK)["status"]
            return all(status[name] > 0 for name in ("backlog", "in_flight", "delayed", "dead_letters"))

        wait_for("jobs in every state", has_every_state)

    def _wait_for_outcomes(self, site: Site, link: str) -> str:
        """The commands wait only 30 seconds for the services. `describe` has the later outcomes too."""
        items = ["queue work", "queue notify", "query CTAS_TOTALS", "query CSAS_LARGE"]
        items += [f"connector {name}" for name in CONNECTORS]

        def outcomes() -> str:
            return "\n".join(manual.describe_link(site, link)["services"])

        def missing_outcomes() -> str | None:
            text = outcomes()
            return listed("The link reports no outcome", [item for item in items if item not in text])

        self._verdict.eventually(missing_outcomes)
        return outcomes()

    def _require_reported_loss(self, guarantee: Guarantee) -> None:
        """Only the records after the time that the failover names for a topic may be missing."""
        for topic in INPUTS:
            match = re.search(rf"^{topic}: .* after (\S+ \S+Z) may be missing", guarantee.report, re.MULTILINE)
            since = datetime.fromisoformat(match[1]).timestamp() if match else guarantee.switched
            guarantee.records_until[topic] = max(since, guarantee.records_until[topic])

    def _verify(self, guarantee: Guarantee) -> None:
        deployment, checks = self._deployment, self._checks
        lost = checks.check_records(guarantee.records_until)
        checks.check_definitions()
        checks.check_queries_run(guarantee)
        worker = deployment.worker.drain(deployment.shop)
        try:
            # New records reuse the offsets of lost ones, so a position beyond the log end offset would skip them.
            deployment.produce_for(3)
            deployment.stop_payments()
            checks.check_records(dict.fromkeys(INPUTS, time.time()))
            checks.check_results(guarantee)
            self._redrive()
        finally:
            worker.stop()
        state = deployment.site.admin.call("GET", REST, NOTIFY)["webhook"]["state"]
        self._verdict.require(state == "ACTIVE", f"The {WEBHOOK} is {state}.")
        counts = ", ".join(f"{len(numbers)} {topic}" for topic, numbers in checks.stored.items())
        print(f"  {deployment.site.name} has {counts}. {lost} acknowledged records were not copied.")

    def _redrive(self) -> None:
        """The oldest dead letter is from an earlier site. The next site must not list it again."""
        letter, worker = dead_letters(self._deployment.shop)[0], self._deployment.worker
        job = job_of(letter)
        worker.redriven.add(job)
        self._deployment.shop.call("POST", REST, f"{WORK}/dead-letters:redrive", {"offsets": [letter["offset"]]})
        self._verdict.eventually(lambda: listed("Redriven jobs were not delivered", {job} - worker.processed))
