import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Scenarios for share groups. */
final class ShareScenarios {
    private static final String EARLIEST = "share.auto.offset.reset=earliest";
    private static final String EXPLICIT = "share.acknowledgement.mode=explicit";

    static void addTo(Map<String, GroupScenarios.Scenario> all) {
        Logs.ALL.forEach((kind, log) -> all.put("share-" + kind, run -> read(run, log, EARLIEST)));
        all.put("share-by-duration", run -> read(run, Logs::withOldRecords, "share.auto.offset.reset=by_duration:PT1H"));
        all.put("share-acknowledgements", ShareScenarios::acknowledgements);
        all.put("share-poison-record", run -> poisonRecord(run, 5));
        all.put("share-poison-record-limit-2", run -> poisonRecord(run, 2));
        all.put("share-closing-consumers", ShareScenarios::closingConsumers);
        all.put("share-added-partitions", ShareScenarios::addedPartitions);
        all.put("share-dead-letters", ShareScenarios::deadLetters);
        all.put("share-crash", ShareScenarios::crash);
    }

    private static Object read(Run run, Logs.Log log, String offsetReset) throws Exception {
        run.configureGroup(offsetReset, "share.isolation.level=read_committed");
        log.create(run);
        var consumer = run.newShareConsumer();
        var values = new ArrayList<String>();
        run.await("the last record", () -> {
            consumer.poll(Run.POLL).forEach(record -> values.add(record.value()));
            return values.contains(Logs.END);
        });
        values.removeIf(Logs.FILLER::equals);
        return values;
    }

    // Each record is released a seeded number of times, and then accepted or rejected unless it has reached the limit.
    private static Object acknowledgements(Run run) throws Exception {
        run.createTopic(run.name, 2);
        run.configureGroup(EARLIEST, "share.delivery.count.limit=3");
        run.produce(0, "a", 10);
        run.produce(1, "b", 10);
        var releases = run.random.ints(20, 0, 4).toArray();
        var consumer = run.newShareConsumer(EXPLICIT);
        var deliveries = new TreeMap<String, List<Short>>();
        var finished = new TreeSet<String>();
        run.await("the last delivery of every record", () -> {
            acknowledge(consumer, record -> {
                var count = record.deliveryCount().get();
                var isReleased = count <= releases[record.partition() * 10 + (int) record.offset()];
                deliveries.computeIfAbsent(record.value(), value -> new ArrayList<>()).add(count);
                if (!isReleased || count == 3) {
                    finished.add(record.value());
                }
                return isReleased ? RELEASE : record.offset() % 3 == 0 ? REJECT : ACCEPT;
            });
            return finished.size() == releases.length;
        });
        return deliveries;
    }

    // The consumer releases every poll that contains the bad record.
    private static Object poisonRecord(Run run, int limit) throws Exception {
        run.createTopic(run.name, 1);
        run.configureGroup(EARLIEST, "share.delivery.count.limit=" + limit);
        run.produce(0, "record-", 40);
        var bad = "record-" + run.random.nextInt(40);
        // A slow consumer can get two fetch responses from one poll, with any broker. With this limit, a poll returns
        // exactly one response, which still has all that the broker has acquired from the batch of 40 records.
        var consumer = run.newShareConsumer(EXPLICIT, "max.poll.records=1");
        var accepted = new TreeSet<Long>();
        var archived = new TreeSet<Long>();
        run.await("the last delivery of every record", () -> {
            var records = consumer.poll(Run.POLL).records(new TopicPartition(run.name, 0));
            var fails = records.stream().anyMatch(record -> record.value().equals(bad));
            for (var record : records) {
                consumer.acknowledge(record, fails ? RELEASE : ACCEPT);
                if (!fails || record.deliveryCount().get() == limit) {
                    (fails ? archived : accepted).add(record.offset());
                }
            }
            consumer.commitSync();
            return accepted.size() + archived.size() == 40;
        });
        return accepted.size() + " accepted, " + archived.size() + " archived";
    }

    private static Object closingConsumers(Run run) throws Exception {
        run.createTopic(run.name, 1);
        run.configureGroup(EARLIEST, "share.delivery.count.limit=3");
        run.produce(0, "poison-", 1);
        var deliveries = new ArrayList<String>();
        for (var start = 1; start <= 4; start++) {
            if (start == 4) {
                run.produce(0, "next-", 1);
            }
            try (var consumer = run.newShareConsumer(EXPLICIT)) {
                var before = deliveries.size();
                run.await("a delivery", () -> {
                    consumer.poll(Run.POLL).forEach(record -> deliveries.add(record.value() + ":" + record.deliveryCount().get()));
                    return deliveries.size() > before;
                });
            }
        }
        // A busy Apache Kafka can deliver twice with one count. That run is no reference for the delivery limit.
        if (new TreeSet<>(deliveries).size() < deliveries.size()) {
            throw new IllegalStateException("the broker lost a delivery count: " + deliveries);
        }
        return deliveries;
    }

    private static Object addedPartitions(Run run) throws Exception {
        run.createTopic(run.name, 1);
        var consumer = run.newShareConsumer();
        run.await("the first record", () -> {
            run.produce(0, Logs.FILLER, 1);
            return !consumer.poll(Duration.ofSeconds(1)).isEmpty();
        });
        run.admin.createPartitions(Map.of(run.name, NewPartitions.increaseTo(2))).all().get();
        var producer = run.newProducer("metadata.max.age.ms=500");
        producer.send(new ProducerRecord<>(run.name, 1, null, "written before the assignment")).get();
        var offsets = new TreeSet<Long>();
        run.await("a record of the added partition", () -> {
            consumer.poll(Duration.ofSeconds(1)).records(new TopicPartition(run.name, 1)).forEach(record -> offsets.add(record.offset()));
            producer.send(new ProducerRecord<>(run.name, 1, null, Logs.FILLER)).get();
            return !offsets.isEmpty();
        });
        return "first offset " + offsets.first();
    }

    private static Object deadLetters(Run run) throws Exception {
        var queue = "dlq." + run.name;
        var startMs = System.currentTimeMillis();
        run.createTopic(run.name, 1);
        run.createTopic(queue, 1, "errors.deadletterqueue.group.enable=true");
        run.configureGroup(EARLIEST, "errors.deadletterqueue.topic.name=" + queue, "errors.deadletterqueue.copy.record.enable=true");
        run.producer().send(new ProducerRecord<>(run.name, 0, startMs - Duration.ofDays(3).toMillis(), "key", "value"));
        run.producer().flush();
        var consumer = run.newShareConsumer(EXPLICIT);
        run.await("the record", () -> acknowledge(consumer, record -> REJECT) > 0);

        var reader = run.newConsumer("group.id=" + queue);
        reader.assign(List.of(new TopicPartition(queue, 0)));
        var letter = new TreeMap<String, Object>();
        run.await("the dead letter", () -> {
            for (var record : reader.poll(Run.POLL)) {
                record.headers().forEach(header -> letter.put(header.key(), new String(header.value(), StandardCharsets.UTF_8)));
                letter.put(record.key(), record.value());
                letter.put("has a new timestamp", record.timestamp() >= startMs);
            }
            return !letter.isEmpty();
        });
        return letter;
    }

    // Acknowledgements and delivery counts survive the crash. The exact counts depend on whether the consumer prefetches
    // the released records before it closes.
    private static Object crash(Run run) throws Exception {
        run.createTopic(run.name, 1);
        run.configureGroup(EARLIEST);
        run.produce(0, "record-", 12);
        var types = run.random.ints(12, 0, 3).mapToObj(List.of(ACCEPT, RELEASE, REJECT)::get).toList();
        try (var before = run.newShareConsumer(EXPLICIT)) {
            var records = new ArrayList<ConsumerRecord<String, String>>();
            run.await("the records", () -> records.addAll(before.poll(Run.POLL).records(new TopicPartition(run.name, 0))));
            records.forEach(record -> before.acknowledge(record, types.get((int) record.offset())));
            before.commitSync();
        }
        run.produce(0, Logs.END, 1);
        run.crashBroker();

        var after = run.newShareConsumer();
        var deliveries = new TreeMap<Long, String>();
        run.await("the last record", () -> {
            for (var record : after.poll(Run.POLL)) {
                deliveries.put(record.offset(), record.deliveryCount().get() > 1 ? "redelivered" : "new");
            }
            return deliveries.containsKey(12L);
        });
        return deliveries;
    }

    // Polls once and returns the number of records.
    private static int acknowledge(
            KafkaShareConsumer<String, String> consumer, Function<ConsumerRecord<String, String>, AcknowledgeType> typeOf) {
        var records = consumer.poll(Run.POLL);
        records.forEach(record -> consumer.acknowledge(record, typeOf.apply(record)));
        consumer.commitSync();
        return records.count();
    }
}
