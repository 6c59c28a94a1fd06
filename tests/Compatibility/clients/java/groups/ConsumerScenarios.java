import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Scenarios for classic and consumer groups, and for groups that have members of both protocols. */
final class ConsumerScenarios {
    private static final String CLASSIC = "classic";
    private static final String CONSUMER = "consumer";
    private static final String STATIC = "group.instance.id=pod-0";
    private static final String ASSIGNOR = "partition.assignment.strategy=org.apache.kafka.clients.consumer.";

    static void addTo(Map<String, GroupScenarios.Scenario> all) {
        Logs.ALL.forEach((kind, log) -> all.put("consumer-" + kind, run -> read(run, log)));
        for (var protocol : List.of(CLASSIC, CONSUMER)) {
            all.put(protocol + "-added-partitions", run -> addedPartitions(run, protocol));
            all.put(protocol + "-expiry", run -> expiry(run, protocol));
            all.put(protocol + "-static-twins", run -> staticTwins(run, protocol));
            all.put(protocol + "-crash", run -> crash(run, protocol));
        }
        all.put("consumer-patterns", ConsumerScenarios::patterns);
        all.put("migration-dynamic", ConsumerScenarios::dynamicMigration);
        all.put("migration-static", ConsumerScenarios::staticMigration);
        all.put("mixed-static-twins", ConsumerScenarios::mixedTwins);
        all.put("mixed-assignors", ConsumerScenarios::mixedAssignors);
    }

    static List<String> readToEnd(Run run, KafkaConsumer<String, String> consumer) throws Exception {
        var values = new ArrayList<String>();
        run.await("the last record", () -> {
            consumer.poll(Run.POLL).forEach(record -> values.add(record.value()));
            return values.contains(Logs.END);
        });
        values.removeIf(Logs.FILLER::equals);
        return values;
    }

    private static Object read(Run run, Logs.Log log) throws Exception {
        log.create(run);
        return readToEnd(run, join(run, CONSUMER, "isolation.level=read_committed"));
    }

    private static Object addedPartitions(Run run, String protocol) throws Exception {
        run.createTopic(run.name, 2);
        var first = join(run, protocol, "metadata.max.age.ms=1000");
        var second = join(run, protocol, "metadata.max.age.ms=1000");
        var before = settle(run, 2, first, second);
        var partitions = 3 + run.random.nextInt(4);
        run.admin.createPartitions(Map.of(run.name, NewPartitions.increaseTo(partitions))).all().get();
        return before + " then " + settle(run, partitions, first, second);
    }

    private static Object expiry(Run run, String protocol) throws Exception {
        run.createTopic(run.name, 1);
        String type;
        try (var consumer = join(run, protocol)) {
            settle(run, 1, consumer);
            type = typeOf(run);
        }
        run.await("the deletion of the group", () -> typeOf(run).equals("none"));
        return type + " group deleted";
    }

    private static Object staticTwins(Run run, String protocol) throws Exception {
        run.createTopic(run.name, 1);
        var older = join(run, protocol, STATIC);
        settle(run, 1, older);
        return firstFailure(run, older, join(run, protocol, STATIC));
    }

    // The member keeps running while the broker is down. The committed offset survives the crash.
    private static Object crash(Run run, String protocol) throws Exception {
        run.createTopic(run.name, 1);
        run.produce(0, "before-", 3 + run.random.nextInt(5));
        run.producer().send(new ProducerRecord<>(run.name, Logs.END));
        run.producer().flush();
        var survivor = join(run, protocol, STATIC);
        var before = readToEnd(run, survivor);
        survivor.commitSync();
        run.crashBroker();

        run.produce(0, "after-", 2);
        run.producer().send(new ProducerRecord<>(run.name, Logs.END));
        run.producer().flush();
        var after = readToEnd(run, survivor);
        var partition = new TopicPartition(run.name, 0);
        var committed = run.admin.listConsumerGroupOffsets(run.name).partitionsToOffsetAndMetadata().get().get(partition);
        return List.of(before, after, committed.offset());
    }

    private static Object patterns(Run run) throws Exception {
        for (var suffix : List.of("eu-1", "eu-x", "EU-2", "eu_3")) {
            run.createTopic("pattern." + suffix, 1);
        }
        var patterns = List.of("eu-[[:digit:]]", "\\Qeu-\\E\\pL", "(?i)(?P<region>eu).\\d", "eu[^[:alnum:]-]\\x{33}", "eu(?=-).*", "eu-\\d\\Z");
        var consumers = new TreeMap<String, KafkaConsumer<String, String>>();
        for (var pattern : patterns) {
            var consumer = run.newConsumer("group.protocol=consumer", "group.id=" + run.name + consumers.size());
            consumer.subscribe(new SubscriptionPattern("pattern\\." + pattern));
            consumers.put(pattern, consumer);
        }
        var outcomes = new TreeMap<String, Object>();
        for (var pattern : patterns) {
            var consumer = consumers.get(pattern);
            try {
                run.await("an assignment for " + pattern, () -> consumer.poll(Run.POLL) != null && !consumer.assignment().isEmpty());
                outcomes.put(pattern, new TreeSet<>(consumer.assignment().stream().map(TopicPartition::topic).toList()));
            } catch (KafkaException error) {
                outcomes.put(pattern, error.getClass().getSimpleName());
            }
        }
        return outcomes;
    }

    private static Object dynamicMigration(Run run) throws Exception {
        run.createTopic(run.name, 4);
        var classic = join(run, CLASSIC);
        var steps = new ArrayList<String>();
        steps.add(settle(run, 4, classic) + typeOf(run));
        try (var modern = join(run, CONSUMER)) {
            steps.add(settle(run, 4, classic, modern) + typeOf(run));
        }
        steps.add(settle(run, 4, classic) + typeOf(run));
        return steps;
    }

    // One of two static members restarts with the other protocol, and back again.
    private static Object staticMigration(Run run) throws Exception {
        run.createTopic(run.name, 4);
        var other = join(run, CLASSIC, "group.instance.id=pod-1");
        var steps = new ArrayList<String>();
        for (var protocol : List.of(CLASSIC, CONSUMER, CLASSIC)) {
            try (var restarted = join(run, protocol, STATIC)) {
                var sizes = settle(run, 4, other, restarted);
                var partitions = new TreeSet<>(restarted.assignment().stream().map(TopicPartition::partition).toList());
                steps.add(sizes + typeOf(run) + partitions);
            }
        }
        return steps;
    }

    private static Object mixedTwins(Run run) throws Exception {
        run.createTopic(run.name, 2);
        var modern = createConsumerGroup(run);
        var older = join(run, CLASSIC, STATIC);
        settle(run, 2, modern, older);
        return firstFailure(run, older, join(run, CLASSIC, STATIC));
    }

    private static Object mixedAssignors(Run run) throws Exception {
        run.createTopic(run.name, 2);
        var modern = createConsumerGroup(run);
        var range = join(run, CLASSIC, ASSIGNOR + "RangeAssignor");
        settle(run, 2, modern, range);
        return firstFailure(run, range, join(run, CLASSIC, ASSIGNOR + "RoundRobinAssignor"));
    }

    // The first member decides the group's type. If members of both protocols join at once, the broker may instead convert a classic
    // group in the middle of its first rebalance, and the outcome depends on timing.
    private static KafkaConsumer<String, String> createConsumerGroup(Run run) throws Exception {
        var first = join(run, CONSUMER);
        settle(run, 2, first);
        return first;
    }

    private static KafkaConsumer<String, String> join(Run run, String protocol, String... configs) {
        var all = new ArrayList<>(List.of(configs));
        all.add("group.protocol=" + protocol);
        if (protocol.equals(CLASSIC)) {
            all.add("heartbeat.interval.ms=500");
        }
        var consumer = run.newConsumer(all.toArray(String[]::new));
        consumer.subscribe(List.of(run.name));
        return consumer;
    }

    // Polls until the partitions are spread evenly, and returns the sorted sizes of the assignments.
    @SafeVarargs
    private static String settle(Run run, int partitions, KafkaConsumer<String, String>... members) throws Exception {
        Callable<int[]> sizes = () -> Arrays.stream(members).mapToInt(member -> member.assignment().size()).sorted().toArray();
        run.await("an even assignment of " + partitions + " partitions", () -> {
            for (var member : members) {
                member.poll(Duration.ofMillis(50));
            }
            var owned = Arrays.stream(members).flatMap(member -> member.assignment().stream()).toList();
            var isExclusive = owned.size() == partitions && owned.stream().distinct().count() == partitions;
            return isExclusive && sizes.call()[0] == partitions / members.length;
        });
        return Arrays.toString(sizes.call());
    }

    private static String firstFailure(Run run, KafkaConsumer<String, String> older, KafkaConsumer<String, String> newer) throws Exception {
        var failures = new ArrayList<String>();
        run.await("the rejection of a member", () -> {
            for (var member : List.of(older, newer)) {
                try {
                    member.poll(Duration.ofMillis(50));
                } catch (KafkaException error) {
                    failures.add((member == older ? "older: " : "newer: ") + error.getClass().getSimpleName());
                }
            }
            return !failures.isEmpty();
        });
        return failures.get(0);
    }

    static String typeOf(Run run) throws Exception {
        return run.admin.listGroups().all().get().stream().filter(group -> group.groupId().equals(run.name))
            .map(group -> group.type().get().toString()).findAny().orElse("none");
    }
}
