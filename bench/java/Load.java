import java.io.FileReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * One producer and one consumer group with default configs. Arguments: CLIENT_PROPERTIES TOPIC PARTITIONS.
 * Each input line "RATE SECONDS LINGER" starts a run, which prints one line of JSON.
 * The rate 0 means as fast as the consumer keeps up. LINGER is the producer's linger.ms, or "default".
 * With "flush", the producer flushes after one record for each partition, so that all requests are equal.
 */
public final class Load {
    private static final int RECORD_BYTES = 1024;
    private static final int MAX_UNCONSUMED = 20_000;
    private static final long SECOND = 1_000_000_000L;

    private final Random random = new Random(1);
    private final Recorder latencies = new Recorder(3);
    private final AtomicLong consumed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong longestGap = new AtomicLong();
    private final byte[] value = new byte[RECORD_BYTES];
    private final long[] lastAcknowledged;
    private final Map<String, KafkaProducer<byte[], byte[]>> producersByLinger = new HashMap<>();
    private final Properties configs;
    private final String topic;
    private KafkaProducer<byte[], byte[]> producer;
    private long sent;

    private Load(Properties configs, String topic, int partitions) {
        this.configs = configs;
        this.topic = topic;
        lastAcknowledged = new long[partitions];
        random.nextBytes(value);
    }

    public static void main(String[] arguments) throws Exception {
        var configs = new Properties();
        configs.load(new FileReader(arguments[0]));
        var load = new Load(configs, arguments[1], Integer.parseInt(arguments[2]));
        var consumer = new Thread(() -> load.consume(configs));
        consumer.setDaemon(true);
        consumer.start();
        for (var input = new Scanner(System.in); input.hasNext(); ) {
            System.out.println(load.run(input.nextInt(), input.nextInt(), input.next()));
        }
    }

    private void consume(Properties shared) {
        var configs = (Properties) shared.clone();
        configs.put("group.id", "load");
        configs.put("auto.offset.reset", "earliest");
        var next = new long[lastAcknowledged.length];
        try (var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    // A rebalance can deliver a record again.
                    if (record.offset() < next[record.partition()]) {
                        continue;
                    }
                    next[record.partition()] = record.offset() + 1;
                    latencies.recordValue(System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
                    consumed.incrementAndGet();
                }
            }
        }
    }

    private KafkaProducer<byte[], byte[]> createProducer(String linger) {
        var own = (Properties) configs.clone();
        if (!linger.equals("default")) {
            own.put("linger.ms", linger.equals("flush") ? "10000" : linger);
        }
        return new KafkaProducer<>(own, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private double requestsSent() {
        return producer.metrics().entrySet().stream()
            .filter(metric -> metric.getKey().group().equals("producer-metrics") && metric.getKey().name().equals("request-total"))
            .mapToDouble(metric -> (double) metric.getValue().metricValue()).sum();
    }

    private String run(int rate, int seconds, String linger) {
        producer = producersByLinger.computeIfAbsent(linger, this::createProducer);
        var requestsBefore = requestsSent();
        var start = System.nanoTime();
        var before = consumed.get();
        java.util.Arrays.fill(lastAcknowledged, start);
        longestGap.set(0);
        latencies.reset();
        for (long count = 0, now = start; now - start < seconds * SECOND; now = System.nanoTime()) {
            // Latency counts from the time at which a record was due, so a stalled producer cannot hide a delay.
            var due = rate == 0 ? now : start + count * SECOND / rate;
            if (due > now || (rate == 0 && sent - consumed.get() > MAX_UNCONSUMED)) {
                LockSupport.parkNanos(SECOND / 1000);
                continue;
            }
            if (linger.equals("flush")) {
                count += sendToAll(due);
                continue;
            }
            send(null, due);
            count++;
        }
        var perSecond = (consumed.get() - before) / (double) seconds;
        producer.flush();
        awaitConsumer();
        var histogram = latencies.getIntervalHistogram();
        return String.format(Locale.ROOT, "{\"rate\":%.0f,\"bytes\":%d,\"p50\":%.1f,\"p99\":%.1f,\"gap\":%d,\"per_request\":%.1f}", perSecond,
            (consumed.get() - before) * RECORD_BYTES, histogram.getValueAtPercentile(50) / 1e6, histogram.getValueAtPercentile(99) / 1e6,
            longestGap.get() / 1_000_000, (consumed.get() - before) / (requestsSent() - requestsBefore));
    }

    private int sendToAll(long due) {
        for (var partition = 0; partition < lastAcknowledged.length; partition++) {
            send(partition, due);
        }
        producer.flush();
        return lastAcknowledged.length;
    }

    private void send(Integer partition, long due) {
        var key = ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array();
        producer.send(new ProducerRecord<>(topic, partition, key, ByteBuffer.wrap(value.clone()).putLong(due).array()), this::onAcknowledged);
        sent++;
    }

    // The gap is per partition, because the partitions of the other brokers continue.
    private void onAcknowledged(RecordMetadata metadata, Exception error) {
        if (error != null) {
            failed.incrementAndGet();
            return;
        }
        var now = System.nanoTime();
        longestGap.accumulateAndGet(now - lastAcknowledged[metadata.partition()], Math::max);
        lastAcknowledged[metadata.partition()] = now;
    }

    private void awaitConsumer() {
        var deadline = System.nanoTime() + 120 * SECOND;
        while (consumed.get() < sent) {
            if (failed.get() > 0 || System.nanoTime() > deadline) {
                throw new IllegalStateException("sent " + sent + ", failed " + failed + ", consumed " + consumed);
            }
            LockSupport.parkNanos(SECOND / 100);
        }
    }
}
