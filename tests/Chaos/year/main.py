"""A year of operations on a production cluster, under load. docs/internals/chaos.md describes it."""

import contextlib
import json
import os
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from guide import Guide
from harness.process import BenchmarkError, execute
from harness.programs import existing_binary
from hosts import NAMES, Hosts, wait_for
from operator_steps import Operator
from shop import HOOK_URL, REST_PORT, Login, Shop, order, read_topic

ADMIN = ["--command-config", "site/admin.properties"]
PARTITIONS = 6
QUERY = """
    SET 'auto.offset.reset' = 'earliest';
    CREATE STREAM orders (number INT, customer STRING, amount INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');
    CREATE TABLE totals WITH (KAFKA_TOPIC='totals') AS
        SELECT customer, COUNT(*) AS orders, SUM(amount) AS amount FROM orders GROUP BY customer;
"""


def run(binary: Path, minutes: float) -> None:
    guide = Guide("production.md")
    hosts = Hosts(binary, guide.properties)
    operator = Operator(guide, hosts)
    with contextlib.closing(Shop(operator.create_cluster())) as shop:
        start_pipelines(shop.login)
        months = plan(operator, hosts, shop)
        started = time.monotonic()
        for number, (name, operation) in enumerate(months.items(), start=1):
            began = time.monotonic()
            operation()
            operator.wait_until_healthy()
            wait_for_progress(shop)
            print(f"{number}. {name}: healthy after {time.monotonic() - began:.0f} s, {shop.progress()}")
            time.sleep(max(0, started + minutes * 60 * number / len(months) - time.monotonic()))
        verify(shop)
    guide.require_all_used()
    print(execute("platform", "backup", "verify", "/mnt/backups"), end="")
    if secrets := [host for host in NAMES if shop.login.secret in hosts.log(host)]:
        raise BenchmarkError(f"The logs of {secrets} contain an API key's secret.")


def plan(operator: Operator, hosts: Hosts, shop: Shop) -> dict[str, Callable[[], None]]:
    return {
        "restart all hosts": operator.restart_all,
        "kill a host": lambda: operator.crash("kafka2"),
        "rotate the API key": lambda: operator.rotate_key(shop),
        "wipe the first host": lambda: operator.crash("kafka1", loses_disk=True),
        "add a host": lambda: operator.add("kafka4"),
        "renew the certificates": operator.renew_certificates,
        "kill Connect and SQL": lambda: hosts.kill_children("kafka3"),
        "remove the first host": lambda: operator.remove("kafka1"),
        "replace the CA": lambda: operator.replace_ca(shop),
        "replace a lost host": lambda: operator.replace_lost("kafka3", "kafka5"),
        "rotate the API key again": lambda: operator.rotate_key(shop),
        "wipe the new first host": lambda: operator.crash("kafka2", loses_disk=True),
    }


def start_pipelines(shop: Login) -> None:
    queue = {"topic_name": "orders", "value_format": "AUTO"}
    shop.request("PUT", REST_PORT, "/v3/queues/shipping", queue)
    shop.request("PUT", REST_PORT, "/v3/queues/shipping/webhook", {"url": f"{HOOK_URL}/webhook", "body": "VALUE"})

    exporter = onboard("exporter", "--consume", "orders", "--group", "connect-exporter")
    config = {
        "connector.class": "io.confluent.connect.http.HttpSinkConnector",
        "topics": "orders",
        "http.api.url": f"{HOOK_URL}/connector",
        "value.converter": "StringConverter",
        "key.converter": "StringConverter",
        "consumer.override.sasl.jaas.config": jaas(exporter),
    }
    Path("exporter.json").write_text(json.dumps({"name": "exporter", "config": config}))
    execute("platform", "connectors", "create", "--file", "exporter.json", *ADMIN)

    execute("platform", "topics", "create", "totals", "--partitions", PARTITIONS, *ADMIN)
    analyst = onboard("analyst", "--consume", "orders", "--produce", "totals")
    properties = f"{Path('site/admin.properties').read_text()}sasl.jaas.config={jaas(analyst)}\n"
    Path("analyst.properties").write_text(properties)
    execute("platform", "sql", "--command-config", "analyst.properties", "--execute", QUERY)


def onboard(name: str, *rights: str) -> Login:
    return Login.printed_in(execute("platform", "applications", "create", name, *rights, *ADMIN))


def jaas(login: Login) -> str:
    module = "org.apache.kafka.common.security.scram.ScramLoginModule"
    return f'{module} required username="{login.key_id}" password="{login.secret}";'


def wait_for_progress(shop: Shop) -> None:
    before = shop.progress()
    wait_for(f"progress after {before}", lambda: all(count > before[name] for name, count in shop.progress().items()))


def verify(shop: Shop) -> None:
    acknowledged = shop.end_writes()
    stored = Counter(json.loads(one.value())["number"] for one in read_topic(shop.login, "orders", PARTITIONS, "shop"))
    if stored != Counter(acknowledged):
        lost, extra = Counter(acknowledged) - stored, stored - Counter(acknowledged)
        raise BenchmarkError(f"Lost orders: {sorted(lost)}. Repeated or unacknowledged orders: {sorted(extra)}.")
    for name, received in shop.received.items():
        wait_for(f"all orders in the {name}", lambda received=received: received.keys() == acknowledged)

    expected: dict[str, dict[str, int]] = {}
    for one in map(order, acknowledged):
        total = expected.setdefault(one["customer"], {"ORDERS": 0, "AMOUNT": 0})
        total["ORDERS"] += 1
        total["AMOUNT"] += one["amount"]
    reader = onboard("auditor", "--consume", "totals")

    def totals() -> dict[str, object]:
        return {
            one.key().decode(): json.loads(one.value()) for one in read_topic(reader, "totals", PARTITIONS, "auditor")
        }

    wait_for(f"the totals {expected}", lambda: totals() == expected)
    repeats = {name: received.total() - len(received) for name, received in shop.received.items()}
    print(f"{len(acknowledged)} acknowledged orders are stored once, and the totals are exact. Redeliveries: {repeats}")


def main() -> None:
    if "CHAOS_NAMESPACE" not in os.environ:
        sys.exit("The campaign needs root, for network namespaces and mounts.")
    binary = existing_binary(sys.argv[1])
    directory = tempfile.mkdtemp(prefix="platform-year-")
    os.chdir(directory)
    print(f"The hosts' logs are in {directory}/hosts.")
    try:
        run(binary, minutes=float(sys.argv[3]) if len(sys.argv) > 3 else 20)
    except BenchmarkError as error:
        print(error, file=sys.stderr, flush=True)
        # The clients' threads may be waiting for the cluster.
        os._exit(1)


if __name__ == "__main__":
    main()
