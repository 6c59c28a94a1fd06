import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Healthy applications with default configs. Arguments: bootstrap servers, seconds. Prints "GROUP RECORDS" for each group at the end. */
public class HealthyTraffic {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration RESTART_INTERVAL = Duration.ofSeconds(20);
    private static final int MEMBERS = 3;
    private static final String VALUE = "x".repeat(200);

    private static final Map<String, Integer> consumed = new ConcurrentSkipListMap<>();
    private static String servers;
    private static Instant start;
    private static Instant end;

    public static void main(String[] arguments) throws Exception {
        servers = arguments[0];
        start = Instant.now();
        end = start.plusSeconds(Long.parseLong(arguments[1]));
        var tasks = new ArrayList<Callable<Void>>(List.of(
            HealthyTraffic::produceWithoutKeys, HealthyTraffic::produceInTransactions, HealthyTraffic::consumeAssigned,
            HealthyTraffic::consumeCommitted, HealthyTraffic::consumeShared, HealthyTraffic::consumeShared));
        for (int i = 0; i < MEMBERS; i++) {
            int member = i;
            tasks.add(() -> consumeWithRestarts("java-classic", "classic", member));
            tasks.add(() -> consumeWithRestarts("java-consumer", "consumer", member));
        }
        var threads = Executors.newCachedThreadPool();
        try {
            for (var result : threads.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            threads.shutdown();
        }
        consumed.forEach((group, records) -> System.out.println(group + " " + records));
    }

    /** The sticky partitioner fills one partition at a time. */
    private static Void produceWithoutKeys() throws InterruptedException {
        try (var producer = new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer())) {
            while (Instant.now().isBefore(end)) {
                for (int i = 0; i < 5; i++) {
                    producer.send(new ProducerRecord<>("clicks", VALUE));
                }
                Thread.sleep(200);
            }
        }
        return null;
    }

    /** Busy at first, and then idle for minutes, so that a commit or abort marker is the last entry of each partition. */
    private static Void produceInTransactions() throws InterruptedException {
        var idleFrom = start.plus(Duration.between(start, end).dividedBy(2));
        try (var producer = new KafkaProducer<>(config("transactional.id", "payments"), new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int i = 0; Instant.now().isBefore(idleFrom); i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "key-" + i, VALUE));
                producer.flush();
                if (i % 5 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
                Thread.sleep(500);
            }
        }
        return null;
    }

    /** The members of the group restart one after another, as in a rolling deployment. */
    private static Void consumeWithRestarts(String group, String protocol, int member) {
        var restart = start.plus(RESTART_INTERVAL.multipliedBy(member + 1));
        for (; Instant.now().isBefore(end); restart = restart.plus(RESTART_INTERVAL.multipliedBy(MEMBERS))) {
            try (var consumer = newConsumer("group.id", group, "group.protocol", protocol)) {
                consumer.subscribe(List.of("clicks"));
                pollUntil(restart.isBefore(end) ? restart : end, consumer, group);
            }
        }
        return null;
    }

    /** Commits offsets without joining the group, as Flink does. */
    private static Void consumeAssigned() {
        try (var consumer = newConsumer("group.id", "java-assign")) {
            consumer.assign(consumer.partitionsFor("clicks").stream().map(info -> new TopicPartition(info.topic(), info.partition())).toList());
            pollUntil(end, consumer, "java-assign");
        }
        return null;
    }

    private static Void consumeCommitted() {
        try (var consumer = newConsumer("group.id", "java-committed", "isolation.level", "read_committed")) {
            consumer.subscribe(List.of("payments"));
            pollUntil(end, consumer, "java-committed");
        }
        return null;
    }

    private static Void consumeShared() {
        try (var consumer = new KafkaShareConsumer<>(config("group.id", "java-share"), new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("clicks", "payments"));
            while (Instant.now().isBefore(end)) {
                consumed.merge("java-share", consumer.poll(POLL).count(), Integer::sum);
            }
        }
        return null;
    }

    private static void pollUntil(Instant deadline, KafkaConsumer<String, String> consumer, String group) {
        while (Instant.now().isBefore(deadline)) {
            consumed.merge(group, consumer.poll(POLL).count(), Integer::sum);
        }
    }

    private static KafkaConsumer<String, String> newConsumer(String... pairs) {
        return new KafkaConsumer<>(config(pairs), new StringDeserializer(), new StringDeserializer());
    }

    private static Map<String, Object> config(String... pairs) {
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", servers));
        for (int i = 0; i < pairs.length; i += 2) {
            config.put(pairs[i], pairs[i + 1]);
        }
        return config;
    }
}
