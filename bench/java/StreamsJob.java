import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/**
 * The jobs of benchmarks/sql.py in Kafka Streams, with one thread and RocksDB. Arguments: BOOTSTRAP JOB.
 * Each input line "TOPIC BIDS" runs the job until that many bids are processed and committed, and prints "done".
 */
public final class StreamsJob {
    private static final Duration GRACE = Duration.ofSeconds(2);
    private static final Serde<Long> KEY = Serdes.Long();
    private static final JsonMapper JSON =
        JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    // The results have upper-case names, as in SQL.
    public static final class Bid { public long bidder, price; public String channel; }
    public static final class Auction { public long seller; public int category; }
    public static final class Total { public long N, TOTAL; }
    public static final class Top { public long N, TOP; }
    public record Converted(long BIDDER, long EURO, String CHANNEL) {}
    public record Joined(long BIDDER, long PRICE, long SELLER, int CATEGORY) {}

    public static void main(String[] arguments) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            for (var input = new Scanner(System.in); input.hasNext(); ) {
                var output = input.next();
                admin.createTopics(List.of(Auctions.topic(output))).all().get();
                run(arguments[0], arguments[1], output, input.nextLong());
                System.out.println("done");
            }
        }
    }

    private static void run(String bootstrap, String job, String output, long bids) throws InterruptedException {
        var configs = new Properties();
        configs.put("bootstrap.servers", bootstrap);
        configs.put("application.id", output);
        configs.put("group.protocol", "streams");
        configs.put("commit.interval.ms", 1_000);
        configs.put("statestore.cache.max.bytes", 64 << 20);
        configs.put("producer.batch.size", 131_072);
        configs.put("processing.exception.handler.global.enabled", true);
        // The input is dated 2023, and its changelogs must not expire during a run.
        configs.put("windowstore.changelog.additional.retention.ms", Duration.ofDays(36_500).toMillis());
        var seen = new AtomicLong();
        var streams = new KafkaStreams(topology(job, output, seen), configs);
        try (streams) {
            streams.start();
            while (seen.get() < bids) {
                if (streams.state() == KafkaStreams.State.ERROR) {
                    throw new IllegalStateException("The job failed after " + seen + " bids.");
                }
                Thread.sleep(50);
            }
        }
        streams.cleanUp();
    }

    /** {@code seen} counts the bids that have reached the job's last subtopology. */
    private static Topology topology(String job, String output, AtomicLong seen) {
        var builder = new StreamsBuilder();
        KStream<Long, Bid> bids = builder.stream("bids", Consumed.with(KEY, json(Bid.class)));
        if (!job.equals("count")) {
            bids = bids.peek((auction, bid) -> seen.incrementAndGet());
        }
        var auctions = Consumed.with(KEY, json(Auction.class));
        var windowedKey = WindowedSerdes.timeWindowedSerdeFrom(Long.class, Auctions.WINDOW_MS);
        ValueJoiner<Bid, Auction, Joined> joiner =
            (bid, auction) -> new Joined(bid.bidder, bid.price, auction.seller, auction.category);
        switch (job) {
            case "filter" -> bids.filter((auction, bid) -> bid.price >= 5_000)
                .mapValues(bid -> new Converted(bid.bidder, bid.price * 908 / 1_000, bid.channel))
                .to(output, Produced.with(KEY, json(Converted.class)));
            case "count" -> bids.map((auction, bid) -> KeyValue.pair(bid.bidder, bid.price))
                .repartition(Repartitioned.with(KEY, Serdes.Long()))
                .peek((bidder, price) -> seen.incrementAndGet())
                .groupByKey()
                .aggregate(Total::new, StreamsJob::addToTotal, Materialized.with(KEY, json(Total.class)))
                .toStream().to(output, Produced.with(KEY, json(Total.class)));
            case "window" -> bids.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(Auctions.WINDOW_MS), GRACE))
                .aggregate(Top::new, StreamsJob::addToTop, Materialized.with(KEY, json(Top.class)))
                .toStream().to(output, Produced.with(windowedKey, json(Top.class)));
            case "table-join" -> bids.join(builder.table("auctions", auctions, Materialized.as("auctions")), joiner)
                .to(output, Produced.with(KEY, json(Joined.class)));
            case "stream-join" -> bids.join(builder.stream("auctions", auctions), joiner,
                    JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(Auctions.JOIN_WITHIN_MS), GRACE),
                    StreamJoined.with(KEY, json(Bid.class), json(Auction.class)))
                .to(output, Produced.with(KEY, json(Joined.class)));
            default -> throw new IllegalArgumentException("There is no job " + job + ".");
        }
        return builder.build();
    }

    private static Total addToTotal(Long bidder, Long price, Total total) {
        total.N++;
        total.TOTAL += price;
        return total;
    }

    private static Top addToTop(Long auction, Bid bid, Top top) {
        top.N++;
        top.TOP = Math.max(top.TOP, bid.price);
        return top;
    }

    private static <T> Serde<T> json(Class<T> type) {
        var reader = JSON.readerFor(type);
        var writer = JSON.writerFor(type);
        return Serdes.serdeFrom((topic, value) -> {
            try {
                return value == null ? null : writer.writeValueAsBytes(value);
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
        }, (topic, bytes) -> {
            try {
                return bytes == null ? null : reader.readValue(bytes);
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
        });
    }
}
