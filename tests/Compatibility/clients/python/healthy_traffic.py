"""Healthy librdkafka applications with default configs. Arguments: bootstrap servers, seconds.
Prints "GROUP RECORDS" for each group at the end."""
import collections
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition

RESTART_SECONDS = 30
PARTITIONS = 6

servers = {"bootstrap.servers": sys.argv[1]}
end = time.monotonic() + int(sys.argv[2])


def join():
    consumer = Consumer({**servers, "group.id": "librdkafka-group"})
    consumer.subscribe(["clicks", "payments"])
    return consumer


producer = Producer(servers)
members = collections.deque([join(), join()])
assigned = Consumer({**servers, "group.id": "librdkafka-assign"})
assigned.assign([TopicPartition("payments", partition) for partition in range(PARTITIONS)])
consumed = collections.Counter()
next_restart = time.monotonic() + RESTART_SECONDS
while time.monotonic() < end:
    producer.produce("clicks", "x" * 200)
    producer.poll(0)
    for member in members:
        consumed["librdkafka-group"] += len(member.consume(1000, 0.05))
    consumed["librdkafka-assign"] += len(assigned.consume(1000, 0.05))
    if time.monotonic() > next_restart:
        members.popleft().close()
        members.append(join())
        next_restart += RESTART_SECONDS

producer.flush()
for consumer in [*members, assigned]:
    consumer.close()
for group, records in consumed.items():
    print(group, records)
