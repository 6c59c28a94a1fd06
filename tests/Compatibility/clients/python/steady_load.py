"""Produces and consumes until SIGTERM: steady_load.py TOPIC CONFIG=VALUE...

Exits with 1 if the application saw an error, or if a record was lost, duplicated or reordered.
"""
import signal
import sys
import time
from collections import defaultdict

from confluent_kafka import Consumer, KafkaError, Producer

BATCH = 20
DRAIN_SECONDS = 90
# librdkafka reports every closed connection, and then reconnects.
RECONNECTS = {KafkaError._TRANSPORT, KafkaError._RESOLVE, KafkaError._ALL_BROKERS_DOWN}

topic = sys.argv[1]
errors, stop = [], []
acknowledged, consumed = defaultdict(list), defaultdict(list)


def on_error(error):
    if error.fatal() or error.code() not in RECONNECTS:
        errors.append(str(error))


def on_delivery(error, record):
    if error:
        errors.append(str(error))
    else:
        acknowledged[record.partition()].append(record.value())


def consume():
    for record in consumer.consume(1000, 0.02):
        if record.error():
            errors.append(str(record.error()))
            continue
        if not consumed:
            print("ready")
        consumed[record.partition()].append(record.value())


def count(records):
    return sum(map(len, records.values()))


config = {**dict(argument.split("=", 1) for argument in sys.argv[2:]), "error_cb": on_error}
producer = Producer({**config, "enable.idempotence": True, "delivery.timeout.ms": 60000})
consumer = Consumer({**config, "group.id": topic, "auto.offset.reset": "earliest"})
consumer.subscribe([topic])
signal.signal(signal.SIGTERM, lambda *_: stop.append(True))

sent = 0
while not stop:
    for _ in range(BATCH):
        producer.produce(topic, key=str(sent), value=str(sent).ljust(200), on_delivery=on_delivery)
        sent += 1
    producer.poll(0)
    consume()
producer.flush(DRAIN_SECONDS)
deadline = time.monotonic() + DRAIN_SECONDS
while count(consumed) < sent and time.monotonic() < deadline:
    consume()
consumer.close()

print(f"sent {sent}, acknowledged {count(acknowledged)}, consumed {count(consumed)}, errors {errors[:10]}")
sys.exit(0 if not errors and count(acknowledged) == sent and consumed == acknowledged else 1)
