"""The incidents of the drill. Each one stages itself, and returns a pattern for the words that name its cause.

The name of an incident is also the name of its topic, group, connector, query or queue.
"""

import shutil
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from harness.process import execute, new_directory
from stage import Stage, stop, until

HEALTHY_SECONDS = 30
TOO_SLOW = r"reads? [\d.]+ records?/s, but producers write"
RESTARTS = r"dropped out and came back"
ABOUT_BROKERS = r"[Bb]roker \d|Controller \d|of \d+ partitions"


@dataclass(frozen=True)
class Incident:
    name: str
    start: Callable[[Stage, str], str]
    # A pattern for all findings about the incident, including those that name only an effect.
    subject: str
    brokers: int
    has_services: bool


INCIDENTS: dict[str, Incident] = {}


def incident(subject: str = "", brokers: int = 1, has_services: bool = False) -> Callable[..., None]:
    def register(start: Callable[[Stage, str], str]) -> None:
        name = start.__name__
        INCIDENTS[name] = Incident(name, start, subject or f"(?i){name}", brokers, has_services)

    return register


def busy_topic(stage: Stage, name: str, per_second: int = 10, **options: object) -> None:
    stage.topic(name, **options)
    stage.traffic(name, per_second)


def run_healthily(stage: Stage, name: str) -> None:
    stage.wait_for_commit(name, name)
    time.sleep(HEALTHY_SECONDS)


@incident()
def slow_consumer(stage: Stage, name: str) -> str:
    """Its polls grow to 500 records, so it commits only every 50 seconds."""
    busy_topic(stage, name, 30)
    stage.java(name, seconds=0.1)
    return TOO_SLOW


@incident()
def slow_with_backlog(stage: Stage, name: str) -> str:
    """The consumer works on one partition for minutes, while the others wait."""
    stage.topic(name)
    consumer = stage.librdkafka(name)
    stage.traffic(name, 30)
    run_healthily(stage, name)
    stop(consumer)
    for number in range(9000):
        stage.producer.produce(name, "{}", str(number))
    stage.librdkafka(name, seconds=0.1)
    return TOO_SLOW


@incident()
def slow_member(stage: Stage, name: str) -> str:
    busy_topic(stage, name, 60)
    for seconds in (0, 0, 0.1):
        stage.librdkafka(name, seconds=seconds)
    return "while the other consumers average"


@incident()
def hot_partition(stage: Stage, name: str) -> str:
    stage.topic(name)
    stage.traffic(name, 50, key=lambda number: "large-customer" if number % 5 else str(number))
    for _ in range(3):
        stage.librdkafka(name, seconds=0.05)
    return rf"{name}-\d receives"


@incident()
def hung_consumer(stage: Stage, name: str) -> str:
    busy_topic(stage, name)
    stage.librdkafka(name)
    run_healthily(stage, name)
    stage.send(name, "hang")
    return "committed no offsets for"


def poison(stage: Stage, name: str, kind: str) -> str:
    busy_topic(stage, name)
    stage.java(name, kind=kind)
    run_healthily(stage, name)
    return rf"{name}-1\b.* at offset {stage.send(name, 'poison', partition=1)}\b"


@incident()
def poison_with_restarts(stage: Stage, name: str) -> str:
    return poison(stage, name, "restarting")


@incident()
def poison_with_retries(stage: Stage, name: str) -> str:
    return poison(stage, name, "retrying")


@incident()
def crash_loop(stage: Stage, name: str) -> str:
    """A killed consumer does not leave its group, so each successor waits for a session timeout."""
    busy_topic(stage, name)
    consumer = stage.librdkafka(name)
    run_healthily(stage, name)

    def crash() -> None:
        nonlocal consumer
        consumer.kill()
        consumer = stage.librdkafka(name)

    stage.repeat(crash, pause=30)
    return RESTARTS


@incident()
def rebalance_loop(stage: Stage, name: str) -> str:
    """The group keeps up, because its other consumer stays."""
    busy_topic(stage, name)
    stage.librdkafka(name)

    def join_and_leave() -> None:
        consumer = stage.librdkafka(name)
        stage.ended.wait(8)
        stop(consumer)

    stage.repeat(join_and_leave, pause=4)
    return RESTARTS


@incident()
def dead_group(stage: Stage, name: str) -> str:
    busy_topic(stage, name)
    consumer = stage.java(name)
    run_healthily(stage, name)
    stop(consumer)
    return "has no active consumers"


@incident()
def hung_transaction(stage: Stage, name: str) -> str:
    busy_topic(stage, name)
    stage.librdkafka(name)
    run_healthily(stage, name)
    stage.java("checkout", name, kind="transaction")
    return "Transaction checkout has been open"


@incident()
def quota(stage: Stage, name: str) -> str:
    stage.topic(name)
    stage.traffic(name, 30, padding=1000)
    stage.java(name)
    run_healthily(stage, name)
    stage.cluster.cli("quotas", "alter", "--client-id", name, "--add", "consumer_byte_rate=10000")
    return "A quota (throttles|may throttle)"


@incident()
def retention(stage: Stage, name: str) -> str:
    busy_topic(stage, name, 30, retention_ms=20_000, segment_ms=5_000)
    stage.librdkafka(name, seconds=0.2)
    return "expired before the group consumed them|will expire soon"


@incident(has_services=True)
def failed_sink(stage: Stage, name: str) -> str:
    busy_topic(stage, name)
    stage.sink(name, name)
    stage.send(name, "poison")
    return f"Task 0 of connector {name} has failed"


@incident(has_services=True)
def failed_query(stage: Stage, name: str) -> str:
    busy_topic(stage, name)
    stage.query(name, name)
    time.sleep(HEALTHY_SECONDS)
    stage.send(name, "poison")
    return r"SQL query \S+ has failed"


@incident(has_services=True)
def dead_letters(stage: Stage, name: str) -> str:
    busy_topic(stage, name, 2)
    stage.queue(name, name)
    stage.start_worker(name, "reject")
    return "new dead letters"


@incident(has_services=True)
def idle_queue(stage: Stage, name: str) -> str:
    busy_topic(stage, name, 2)
    stage.queue(name, name)
    for _ in range(10):
        until(lambda: stage.work(name, "acknowledge"), f"a receive from {name}")
        time.sleep(1)
    return "No worker receives"


@incident(subject="backup")
def overdue_backup(stage: Stage, _: str) -> str:
    two_days_ago = int(time.time() - 2 * 86400) * 1000
    config = f"platform.backup.last.complete.ms={two_days_ago}"
    stage.cluster.cli("configs", "alter", "--broker", "default", "--set", config)
    return "The last complete backup is"


def kill_broker(stage: Stage, name: str, **topic: object) -> str:
    busy_topic(stage, name, **topic)
    stage.librdkafka(name)
    time.sleep(15)
    stage.cluster.nodes[3].kill()
    return "Broker 3 is down"


@incident(ABOUT_BROKERS, brokers=3)
def broker_down(stage: Stage, name: str) -> str:
    return kill_broker(stage, name)


@incident(ABOUT_BROKERS, brokers=3)
def under_min_isr(stage: Stage, name: str) -> str:
    return kill_broker(stage, name, replicas=[2, 3], min_insync_replicas=2)


@incident(ABOUT_BROKERS, brokers=3)
def offline_partition(stage: Stage, name: str) -> str:
    return kill_broker(stage, name, replicas=[3])


def add_log_dir(stage: Stage, disk: Path) -> None:
    """Broker 3 places its next partitions there, because the directory has the fewest."""
    stage.stop_broker(3)
    with Path(str(stage.cluster.command(3)[-1])).open("a") as properties:
        print(f"log.dirs={stage.cluster.directory}/3,{disk}/logs", file=properties)
    stage.cluster.start(3)
    stage.wait_for_full_isr()
    # On a busy machine, this restart can take long enough for an alert of its own.
    until(lambda: "platform_alert_firing{" not in stage.page("/metrics"), "the end of the restart's alerts")
    stage.alerts.clear()


@incident(ABOUT_BROKERS, brokers=3)
def full_disk(stage: Stage, name: str) -> str:
    disk = new_directory()
    execute("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk)
    stage.callback(execute, "umount", "--lazy", disk)
    add_log_dir(stage, disk)
    stage.topic(name, replicas=[2, 3], min_insync_replicas=2)
    stage.traffic(name, 10, padding=1000)
    # dd fails when the disk is full.
    subprocess.run(["dd", "if=/dev/zero", f"of={disk}/ballast", "bs=64k"], capture_output=True)
    return r"A disk of broker 3 is \d+% full"


@incident(ABOUT_BROKERS, brokers=3)
def offline_log_dir(stage: Stage, name: str) -> str:
    disk = new_directory()
    add_log_dir(stage, disk)
    busy_topic(stage, name, replicas=[3], segment_ms=1000)
    time.sleep(15)
    shutil.move(disk / "logs", disk / "lost")
    (disk / "logs").touch()
    return "of broker 3 is offline"
