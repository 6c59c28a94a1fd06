import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Share consumers that commit each batch before they poll again, as HTTP workers do.
 * Arguments: SERVERS TOPIC WORKERS BATCH. It prints "ready" when every consumer has partitions.
 * Each input line is then a number of records to acknowledge, and its output line is the seconds that they took.
 */
public final class ShareWorkers {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    private final List<KafkaShareConsumer<byte[], byte[]>> consumers = new ArrayList<>();
    private final AtomicLong remaining = new AtomicLong();
    private volatile long finishedAt;

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        var workers = new ShareWorkers();
        workers.join(args[0], args[1], Integer.parseInt(args[2]), args[3]);
        System.out.println("ready");
        for (var input = new Scanner(System.in); input.hasNextLine(); ) {
            System.out.println(workers.acknowledge(Long.parseLong(input.nextLine())));
        }
    }

    private void join(String servers, String topic, int count, String batch) throws Exception {
        Map<String, Object> configs = Map.of(
            "bootstrap.servers", servers,
            "group.id", topic,
            "max.poll.records", batch,
            "share.acquire.mode", "record_limit",
            // A commit waits for the fetch in flight, which would add half a second to the end of each run.
            "fetch.max.wait.ms", "10");
        try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            var group = new ConfigResource(ConfigResource.Type.GROUP, topic);
            var groupConfigs = List.of(
                set("share.auto.offset.reset", "earliest"), set("share.isolation.level", "read_committed"));
            admin.incrementalAlterConfigs(Map.of(group, groupConfigs)).all().get();
            for (int i = 0; i < count; i++) {
                var bytes = new ByteArrayDeserializer();
                consumers.add(new KafkaShareConsumer<>(configs, bytes, bytes));
                consumers.get(i).subscribe(List.of(topic));
            }
            do {
                consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(500)));
            } while (!isAssigned(admin, topic));
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private boolean isAssigned(Admin admin, String name) throws Exception {
        if (admin.listGroups().all().get().stream().noneMatch(group -> group.groupId().equals(name))) {
            return false;
        }
        var group = admin.describeShareGroups(List.of(name)).all().get().get(name);
        return consumers.size() == group.members().stream()
            .filter(member -> member.memberEpoch() == group.groupEpoch())
            .filter(member -> !member.assignment().topicPartitions().isEmpty())
            .count();
    }

    private double acknowledge(long records) throws InterruptedException {
        remaining.set(records);
        long started = System.nanoTime();
        var threads = consumers.stream().map(consumer -> new Thread(() -> work(consumer))).toList();
        threads.forEach(Thread::start);
        for (var thread : threads) {
            thread.join();
        }
        if (remaining.get() != 0) {
            throw new IllegalStateException("The group delivered more records than were produced.");
        }
        return (finishedAt - started) / 1e9;
    }

    private void work(KafkaShareConsumer<byte[], byte[]> consumer) {
        while (remaining.get() > 0) {
            int count = consumer.poll(POLL_TIMEOUT).count();
            if (count == 0) {
                continue;
            }
            for (var error : consumer.commitSync().values()) {
                if (error.isPresent()) {
                    throw error.get();
                }
            }
            if (remaining.addAndGet(-count) == 0) {
                finishedAt = System.nanoTime();
            }
        }
    }
}
