package oracle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Copies topics record by record, as MirrorMaker 2 does, but without its offset syncs and metrics. */
public class CopySource extends SourceConnector {
    private Map<String, String> config;

    public String version() { return "1"; }
    public void start(Map<String, String> given) { config = given; }
    public void stop() { }
    public ConfigDef config() { return new ConfigDef(); }
    public Class<? extends Task> taskClass() { return CopyTask.class; }
    public List<Map<String, String>> taskConfigs(int maxTasks) { return List.of(config); }

    public static class CopyTask extends SourceTask {
        private KafkaConsumer<byte[], byte[]> consumer;

        public String version() { return "1"; }
        public void stop() { }

        public void start(Map<String, String> config) {
            var bytes = new ByteArrayDeserializer();
            consumer = new KafkaConsumer<>(Map.of(
                "bootstrap.servers", config.get("source.cluster.bootstrap.servers"),
                "group.id", "copy-" + System.nanoTime(),
                "enable.auto.commit", false,
                "auto.offset.reset", "earliest"), bytes, bytes);
            consumer.subscribe(List.of(config.get("topics").split(",")));
        }

        public List<SourceRecord> poll() {
            var copies = new ArrayList<SourceRecord>();
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                copies.add(new SourceRecord(
                    Map.of("topic", record.topic(), "partition", record.partition()), Map.of("offset", record.offset()),
                    record.topic(), record.partition(), Schema.OPTIONAL_BYTES_SCHEMA, record.key(),
                    Schema.OPTIONAL_BYTES_SCHEMA, record.value(), record.timestamp()));
            }
            return copies;
        }
    }
}
