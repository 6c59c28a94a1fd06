import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * Writes the topics "auctions" and "bids", the input of the SQL jobs. Arguments: BOOTSTRAP BIDS.
 * The data is modeled on Nexmark. Every field is a function of the record's number, so ResultCheck can compute it too.
 */
public final class Auctions {
    static final long WINDOW_MS = 10_000;
    static final long JOIN_WITHIN_MS = 1_000;
    private static final int PARTITIONS = 4;
    private static final int BIDS_PER_AUCTION = 20;
    private static final int BIDDERS = 100_000;
    private static final int VALUE_BYTES = 200;
    private static final long START = 1_700_000_000_000L;
    private static final String[] CHANNELS = {"web", "phone", "partner", "kiosk"};

    public static void main(String[] arguments) throws Exception {
        long bids = Long.parseLong(arguments[1]);
        if (bids <= 0 || bids % BIDS_PER_AUCTION != 0) {
            throw new IllegalArgumentException("The number of bids must be a multiple of " + BIDS_PER_AUCTION + ".");
        }
        try (var admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            admin.createTopics(List.of(topic("bids"), topic("auctions"))).all().get();
        }
        var failure = new AtomicReference<Exception>();
        Callback callback = (metadata, error) -> failure.compareAndSet(null, error);
        Map<String, Object> configs =
            Map.of("bootstrap.servers", arguments[0], "batch.size", 131_072, "linger.ms", 1_000);
        try (var producer = new KafkaProducer<>(configs, new LongSerializer(), new ByteArraySerializer())) {
            for (long auction = 0; auction < bids / BIDS_PER_AUCTION; auction++) {
                producer.send(auctionRecord(auction), callback);
            }
            for (long bid = 0; bid < bids; bid++) {
                producer.send(bidRecord(bid), callback);
            }
        }
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    static NewTopic topic(String name) {
        return new NewTopic(name, Optional.of(PARTITIONS), Optional.empty()).configs(Map.of("retention.ms", "-1"));
    }

    static long auctionTime(long auction) { return START + 2 * auction; }
    static long seller(long auction) { return draw(auction, 8) % BIDDERS; }
    static long category(long auction) { return draw(auction, 9) % 20; }
    static long bidder(long bid) { return draw(bid, 1) % BIDDERS; }
    static long price(long bid) { return draw(bid, 2) % 10_000; }
    static String channel(long bid) { return CHANNELS[(int) (draw(bid, 3) % 4)]; }

    /** One of the last 1,000 auctions. */
    static long auctionOf(long bid) {
        long latest = bid / BIDS_PER_AUCTION;
        return latest - draw(bid, 0) % Math.min(1_000, latest + 1);
    }

    /** A quarter of the bids are out of order, but within the grace period. */
    static long bidTime(long bid) {
        long delay = draw(bid, 4) % 4 == 0 ? draw(bid, 5) % 500 : 0;
        return Math.max(auctionTime(auctionOf(bid)) + 1, START + bid / 10 - delay);
    }

    private static ProducerRecord<Long, byte[]> auctionRecord(long auction) {
        var head = "{\"seller\":" + seller(auction) + ",\"category\":" + category(auction)
            + ",\"item\":\"item-" + auction + "\"";
        return new ProducerRecord<>("auctions", null, auctionTime(auction), auction, padded(head, draw(auction, 10)));
    }

    private static ProducerRecord<Long, byte[]> bidRecord(long bid) {
        var head = "{\"bidder\":" + bidder(bid) + ",\"price\":" + price(bid) + ",\"channel\":\"" + channel(bid)
            + "\",\"page\":\"/items/" + auctionOf(bid) + "/bids/" + bid + "\"";
        return new ProducerRecord<>("bids", null, bidTime(bid), auctionOf(bid), padded(head, draw(bid, 6)));
    }

    private static byte[] padded(String head, long seed) {
        var text = new StringBuilder(head).append(",\"extra\":\"");
        for (long random = seed; text.length() < VALUE_BYTES - 2; random = draw(random, 15)) {
            text.append((char) ('a' + random % 26));
        }
        return text.append("\"}").toString().getBytes();
    }

    /** SplitMix64, without the sign bit. */
    private static long draw(long number, int field) {
        long z = (number * 16 + field + 1) * 0x9E3779B97F4A7C15L;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return (z ^ z >>> 31) >>> 1;
    }
}
