import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/**
 * Produces numbers without a pause, and reads them in one group of each rebalance protocol. All configs are the defaults, so a consumer that
 * loses its offsets continues at the latest offset and leaves a gap. A line on standard input says that the topic is back.
 */
public final class ContinuousGroups {
    private static final int RECORDS_PER_STEP = 500;
    private static final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private static final Map<String, Set<Integer>> consumed = new TreeMap<>();
    private static final Map<String, Boolean> isAssigned = new ConcurrentHashMap<>();
    private static volatile boolean producing = true;

    public static void main(String[] arguments) throws Exception {
        String servers = arguments[0];
        String topic = arguments[1];
        List<String> protocols = List.of("classic", "consumer");
        CountDownLatch positioned = new CountDownLatch(protocols.size());
        for (String protocol : protocols) {
            Set<Integer> values = ConcurrentHashMap.newKeySet();
            consumed.put(protocol, values);
            start(() -> consume(servers, topic, protocol, values, positioned));
        }
        positioned.await();
        Thread producer = start(() -> produce(servers, topic));
        Scanner commands = new Scanner(System.in);

        awaitMoreRecords();
        System.out.println("running");
        // The classic consumer keeps its assignment, because it retries its last commit before it rejoins.
        while (isAssigned.get("consumer")) {
            Thread.sleep(20);
        }
        System.out.println("unassigned");
        commands.nextLine();
        awaitMoreRecords();
        producing = false;
        producer.join();

        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (System.nanoTime() < deadline && !consumed.values().stream().allMatch(values -> values.containsAll(acknowledged))) {
            Thread.sleep(50);
        }
        consumed.forEach((protocol, values) ->
            System.out.println(protocol + " missed " + acknowledged.stream().filter(value -> !values.contains(value)).count()));
        System.exit(0);
    }

    private static void awaitMoreRecords() throws InterruptedException {
        int wanted = acknowledged.size() + RECORDS_PER_STEP;
        while (acknowledged.size() < wanted) {
            Thread.sleep(20);
        }
    }

    private static void produce(String servers, String topic) {
        try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", servers), new IntegerSerializer(), new IntegerSerializer())) {
            for (int next = 0; producing; next++) {
                int value = next;
                producer.send(new ProducerRecord<>(topic, value, value), (metadata, error) -> {
                    if (error == null) {
                        acknowledged.add(value);
                    }
                });
                java.util.concurrent.locks.LockSupport.parkNanos(2_000_000);
            }
        }
    }

    private static void consume(String servers, String topic, String protocol, Set<Integer> values, CountDownLatch positioned) {
        Map<String, Object> config = Map.of("bootstrap.servers", servers, "group.id", protocol, "group.protocol", protocol);
        try (var consumer = new KafkaConsumer<>(config, new IntegerDeserializer(), new IntegerDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(100));
            }
            consumer.assignment().forEach(consumer::position);
            consumer.commitSync();
            isAssigned.put(protocol, true);
            positioned.countDown();
            while (true) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                isAssigned.put(protocol, !consumer.assignment().isEmpty());
            }
        }
    }

    private static Thread start(Runnable work) {
        Thread thread = new Thread(work);
        thread.start();
        return thread;
    }
}
