"""Everything that runs on the active site: its definitions, its credentials and its applications."""

import contextlib
import json
import time

import orders
from confluent_kafka import Consumer, TopicPartition
from endpoint import SINK, WEBHOOK, Endpoint
from harness.stores import Postgres
from hosts import wait_for
from load import EVENTS, INPUTS, JOBS, ORDERS, WORK, Loop, Producers, Worker
from sites import REGISTRY, REST, Client, Site

PARTITIONS = 3
NOTIFY = "/v3/queues/notify"
PAYMENTS = "shop.public.payments"
CAPTURE, EXPORT = CONNECTORS = ["shop", "export"]
TOTALS, LARGE = "totals", "large"
LARGE_AMOUNT = 50
IDLE_GROUP = "audit"
MIRRORED = [*INPUTS, PAYMENTS, TOTALS, LARGE, "dlq.work", "dlq.notify"]
PASSWORD = "a password from the vault"
COMPATIBILITY = "FULL"
QUERIES = f"""
    SET 'auto.offset.reset' = 'earliest';
    CREATE STREAM orders WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO');
    CREATE TABLE totals WITH (KAFKA_TOPIC='{TOTALS}', VALUE_FORMAT='JSON') AS
        SELECT customer, COUNT(*) AS orders, SUM(amount) AS amount FROM orders GROUP BY customer;
    CREATE STREAM large WITH (KAFKA_TOPIC='{LARGE}', VALUE_FORMAT='JSON') AS
        SELECT number, amount FROM orders WHERE amount > {LARGE_AMOUNT};
"""


class Deployment:
    """The application `shop` has an API key. The user `notifier` has a password, and owns the webhook."""

    def __init__(self, site: Site, postgres: Postgres, endpoint: Endpoint) -> None:
        self.site = site
        self.postgres = postgres
        self.endpoint = endpoint
        self.producers = Producers(postgres)
        self.worker = Worker()
        self._keys: dict[Site, tuple[str, str]] = {}
        self._version = 1
        self._applications: list[Loop] = []
        self._payments: Loop | None = None

    @property
    def shop(self) -> Client:
        return self.logins(self.site)["shop"]

    def logins(self, site: Site) -> dict[str, Client]:
        """The credentials with which the applications would connect to a site."""
        key = self._keys.get(site) or self._keys[self.site]
        return {"shop": site.client(*key), "notifier": site.client("notifier", PASSWORD)}

    def create_credential(self, site: Site, user: str) -> None:
        if user == "shop":
            key = json.loads(site.cli("api-keys", "create", user, "--json"))
            self._keys[site] = key["id"], key["secret"]
        else:
            site.cli("users", "set", user, stdin=PASSWORD)
        wait_for(f"the credential of {user}", self.logins(site)[user].can_authenticate)

    def install(self) -> None:
        site = self.site
        self.endpoint.expect(site)
        for topic in INPUTS:
            site.admin.call("POST", REST, "/v3/topics", {"topic_name": topic, "partitions_count": PARTITIONS})
        # The repair of change capture reads the rows after the last one in the topic, so it needs one partition.
        site.admin.call("POST", REST, "/v3/topics", {"topic_name": PAYMENTS, "partitions_count": 1})
        self._create_applications()
        orders.create_key_encryption_key(site.admin)
        site.admin.call("PUT", REGISTRY, f"/config/{orders.SUBJECT}", {"compatibility": COMPATIBILITY})
        orders.release(site.admin, self._version)
        queue = {"value_format": "AUTO", "max_attempts": 100, "retry_backoff_max_ms": 3000}
        self.shop.call("PUT", REST, WORK, {"topic_name": JOBS, **queue})
        self.logins(site)["notifier"].call("PUT", REST, NOTIFY, {"topic_name": EVENTS, **queue})
        self.endpoint.webhook_secret = self.put_webhook(site)["secret"]
        site.cli("sql", "--execute", QUERIES)
        self._create_connectors()
        with contextlib.closing(Consumer({**site.admin.kafka(), "group.id": IDLE_GROUP})) as consumer:
            consumer.commit(offsets=[TopicPartition(ORDERS, one, 0) for one in range(PARTITIONS)], asynchronous=False)

    def put_webhook(self, site: Site) -> dict[str, str]:
        webhook = {"url": self.endpoint.url(WEBHOOK), "body": "VALUE"}
        return self.logins(site)["notifier"].call("PUT", REST, f"{NOTIFY}/webhook", webhook)

    def release(self) -> None:
        self._version += 1
        orders.release(self.site.admin, self._version)

    def start_load(self, visibility_ms: int) -> None:
        self._applications += self.producers.start(self.shop, self._version)
        self._applications.append(self.worker.start(self.shop, visibility_ms))
        self.start_payments()

    def start_payments(self) -> None:
        self._payments = self._payments or self.producers.start_payments()

    def produce_for(self, seconds: float) -> None:
        self._applications += self.producers.start(self.shop, self._version)
        time.sleep(seconds)
        self.stop_applications()

    def stop_applications(self) -> None:
        """The database is in neither site, so its writer continues."""
        while self._applications:
            self._applications.pop().stop()

    def stop_payments(self) -> None:
        if self._payments:
            self._payments.stop()
            self._payments = None

    def _create_applications(self) -> None:
        site = self.site
        rights = [f"--produce={topic}" for topic in INPUTS]
        rights += [f"--consume={topic}" for topic in [*INPUTS, PAYMENTS, TOTALS, LARGE]]
        site.cli("applications", "create", "shop", *rights, "--group=shop", "--queue=work")
        # The registry requires this ACL for reading encryption keys.
        site.cli("acls", "create", "--allow-principal=User:shop", "--cluster", "--operation=Describe")
        site.cli("applications", "create", "notifier", f"--consume={EVENTS}", "--queue=notify")
        for user in ("shop", "notifier"):
            self.create_credential(site, user)

    def _create_connectors(self) -> None:
        self.postgres.sql("CREATE TABLE payments (id serial PRIMARY KEY, amount int)")
        self.postgres.sql("INSERT INTO payments (amount) VALUES (1)")
        capture = {
            "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
            "database.hostname": self.postgres.host,
            "database.port": self.postgres.port,
            "database.user": "postgres",
            "database.password": "unused",
            "database.dbname": "postgres",
            "topic.prefix": "shop",
            "slot.name": "shop",
            "table.include.list": "public.payments",
            "value.converter": "JsonConverter",
            "value.converter.schemas.enable": "false",
        }
        export = {
            "connector.class": "io.confluent.connect.http.HttpSinkConnector",
            "topics": EVENTS,
            "http.api.url": self.endpoint.url(SINK),
            "key.converter": "StringConverter",
            "value.converter": "StringConverter",
        }
        for name, config in {CAPTURE: capture, EXPORT: export}.items():
            self.site.cli("connectors", "create", name, *(f"--set={key}={value}" for key, value in config.items()))
