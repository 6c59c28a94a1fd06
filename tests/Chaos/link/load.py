"""A librdkafka producer whose transactions write to a plain and a compacted topic."""

import random
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Self

from confluent_kafka import KafkaException, Producer

PLAIN = "ledger"
COMPACTED = "balances"
KEYS = 200
ABORT_SHARE = 0.2
TOMBSTONE_SHARE = 0.1
PAUSE_SECONDS = 0.05


class Load:
    """Runs during its `with` block, and leaves no open transaction."""

    def __init__(self, servers: str) -> None:
        config = {"transactional.id": "load", "compression.type": "lz4", "log_level": 0}
        self._config = {"bootstrap.servers": servers, **config}
        self._ended = threading.Event()
        self._numbers = random.Random(1)
        self._pool = ThreadPoolExecutor(1)
        self.committed = 0
        self.aborted = 0

    def __enter__(self) -> Self:
        self._running = self._pool.submit(self._run)
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._running.result()
        self._pool.shutdown()

    def _run(self) -> None:
        producer = self._connect()
        while not self._ended.wait(PAUSE_SECONDS):
            try:
                self._transact(producer)
            except KafkaException:
                # A new producer ends the transaction of its predecessor, whatever its state is.
                producer = self._connect()

    def _connect(self) -> Producer:
        producer = Producer(self._config)
        retry(lambda: producer.init_transactions(30))
        return producer

    def _transact(self, producer: Producer) -> None:
        producer.begin_transaction()
        for _ in range(self._numbers.randint(1, 30)):
            key = f"account-{self._numbers.randrange(KEYS)}"
            value = f"{self._numbers.getrandbits(128):x}"
            producer.produce(PLAIN, value, key, headers={"transaction": f"{self.committed + self.aborted}"})
            producer.produce(COMPACTED, None if self._numbers.random() < TOMBSTONE_SHARE else value, key)
        # An abort would discard unsent records.
        producer.flush(30)
        if self._numbers.random() < ABORT_SHARE:
            retry(lambda: producer.abort_transaction(30))
            self.aborted += 1
        else:
            retry(lambda: producer.commit_transaction(30))
            self.committed += 1


def retry(call: Callable[[], object]) -> None:
    for remaining in reversed(range(5)):
        try:
            call()
            return
        except KafkaException as error:
            if remaining == 0 or not error.args[0].retriable():
                raise
