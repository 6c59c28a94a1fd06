#!/usr/bin/env python3
"""Sends 10,000 single records per second to the partitions of a topic in turn, with librdkafka and acks=all.

usage: partitions_latency.py SERVERS TOPIC PARTITIONS SECONDS
Prints the p99 of the acknowledgements in the second half of the run, in ms.
"""
import sys
import time

from confluent_kafka import Producer

RATE = 10_000
servers, topic, partitions, seconds = sys.argv[1], sys.argv[2], int(sys.argv[3]), float(sys.argv[4])
latencies = []


def delivered(error, message):
    if error is not None:
        sys.exit(str(error))
    latencies.append(message.latency())


producer = Producer({"bootstrap.servers": servers, "acks": "all", "linger.ms": 5, "on_delivery": delivered})
producer.list_topics(topic)
start, sent = time.monotonic(), 0
while (passed := time.monotonic() - start) < seconds:
    for sent in range(sent + 1, int(passed * RATE) + 1):
        producer.produce(topic, b"x" * 100, partition=sent % partitions)
    producer.poll(0)
    time.sleep(0.001)
producer.flush()
second_half = sorted(latencies[len(latencies) // 2:])
print(f"{second_half[len(second_half) * 99 // 100] * 1000:.0f}")
