import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.zip.CRC32;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Fails unless a topic has the keys, values and timestamps that a plain loop over the input computes for a job.
 * Arguments: BOOTSTRAP JOB TOPIC BIDS. For an aggregation, only the last record of each key counts.
 */
public final class ResultCheck {
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Aggregate(long count, long price, long time) {}

    private final String job;
    private final List<String> fields;
    private final Map<String, String> latestByKey = new HashMap<>();
    // The number of rows and the sum of their CRCs do not depend on the order.
    private final LongSummaryStatistics actual = new LongSummaryStatistics();
    private final LongSummaryStatistics expected = new LongSummaryStatistics();

    private ResultCheck(String job) {
        this.job = job;
        fields = switch (job) {
            case "filter" -> List.of("BIDDER", "EURO", "CHANNEL");
            case "count" -> List.of("N", "TOTAL");
            case "window" -> List.of("N", "TOP");
            default -> List.of("BIDDER", "PRICE", "SELLER", "CATEGORY");
        };
    }

    public static void main(String[] arguments) throws Exception {
        var check = new ResultCheck(arguments[1]);
        check.read(arguments[0], arguments[2]);
        check.compute(Long.parseLong(arguments[3]));
        if (check.actual.getCount() != check.expected.getCount() || check.actual.getSum() != check.expected.getSum()) {
            throw new IllegalStateException(arguments[2] + " has " + check.actual + ", expected " + check.expected);
        }
    }

    private void compute(long bids) {
        var aggregates = new HashMap<String, Aggregate>();
        for (long bid = 0; bid < bids; bid++) {
            long auction = Auctions.auctionOf(bid);
            long bidder = Auctions.bidder(bid);
            long price = Auctions.price(bid);
            long time = Auctions.bidTime(bid);
            var single = new Aggregate(1, price, time);
            switch (job) {
                case "filter" -> {
                    if (price >= 5_000) {
                        expect(auction, bidder, price * 908 / 1_000, Auctions.channel(bid), time);
                    }
                }
                case "count" -> aggregates.merge(Long.toString(bidder), single, this::merge);
                case "window" ->
                    aggregates.merge(auction + "|" + (time - time % Auctions.WINDOW_MS), single, this::merge);
                default -> {
                    if (job.equals("table-join") || time - Auctions.auctionTime(auction) <= Auctions.JOIN_WITHIN_MS) {
                        expect(auction, bidder, price, Auctions.seller(auction), Auctions.category(auction), time);
                    }
                }
            }
        }
        aggregates.forEach((key, row) -> expect(key, row.count, row.price, row.time));
    }

    private Aggregate merge(Aggregate left, Aggregate right) {
        long price = job.equals("count") ? left.price + right.price : Math.max(left.price, right.price);
        return new Aggregate(left.count + right.count, price, Math.max(left.time, right.time));
    }

    private void expect(Object... columns) {
        expected.accept(crc(String.join("|", Arrays.stream(columns).map(String::valueOf).toList())));
    }

    private void read(String bootstrap, String topic) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed",
            "auto.offset.reset", "earliest", "allow.auto.create.topics", false);
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
             var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var latest = new HashMap<TopicPartition, OffsetSpec>();
            for (var partition : consumer.partitionsFor(topic)) {
                latest.put(new TopicPartition(topic, partition.partition()), OffsetSpec.latest());
            }
            consumer.assign(latest.keySet());
            // Reading to the high watermark waits for a transaction whose markers are still in flight.
            var ends = admin.listOffsets(latest).all().get();
            while (ends.keySet().stream().anyMatch(one -> consumer.position(one) < ends.get(one).offset())) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    add(record);
                }
            }
        }
        latestByKey.values().forEach(row -> actual.accept(crc(row)));
    }

    private void add(ConsumerRecord<byte[], byte[]> record) throws IOException {
        var bytes = ByteBuffer.wrap(record.key());
        var key = bytes.getLong() + (bytes.hasRemaining() ? "|" + bytes.getLong() : "");
        var value = JSON.readTree(record.value() == null ? "{}".getBytes() : record.value());
        var row = new StringBuilder(key);
        for (var field : fields) {
            row.append('|').append(value.path(field).asText());
        }
        row.append('|').append(record.timestamp());
        if (fields.contains("N")) {
            latestByKey.put(key, row.toString());
        } else {
            actual.accept(crc(row.toString()));
        }
    }

    private static long crc(String row) {
        var crc = new CRC32();
        crc.update(row.getBytes());
        return crc.getValue();
    }
}
