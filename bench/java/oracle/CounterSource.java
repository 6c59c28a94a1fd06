package oracle;

import java.util.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.source.*;

/** The Java twin of tests/ConnectPlugins/CounterSource.cs. Each task writes the numbers from 1 to "count". */
public class CounterSource extends SourceConnector {
    private Map<String, String> settings;

    public String version() { return "1"; }
    public void start(Map<String, String> given) { settings = given; }
    public void stop() { }
    public Class<? extends Task> taskClass() { return Counting.class; }

    public ConfigDef config() {
        return new ConfigDef()
            .define("topic", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "Where the numbers go.")
            .define("count", ConfigDef.Type.LONG, 10L, ConfigDef.Importance.LOW, "The last number.");
    }

    public List<Map<String, String>> taskConfigs(int most) {
        var tasks = new ArrayList<Map<String, String>>();
        for (int lane = 0; lane < most; lane++) {
            var own = new HashMap<>(settings);
            own.put("lane", String.valueOf(lane));
            tasks.add(own);
        }
        return tasks;
    }

    public static class Counting extends SourceTask {
        private static final Schema ROW = SchemaBuilder.struct().name("Count")
            .field("lane", Schema.STRING_SCHEMA).field("n", Schema.INT64_SCHEMA).build();
        private String topic, lane;
        private long last, count;

        public String version() { return "1"; }
        public void stop() { }

        public void start(Map<String, String> settings) {
            topic = settings.get("topic");
            lane = settings.get("lane");
            count = Long.parseLong(settings.getOrDefault("count", "10"));
            var stored = context.offsetStorageReader().offset(Map.of("lane", lane));
            last = stored == null ? 0 : ((Number) stored.get("n")).longValue();
        }

        public List<SourceRecord> poll() throws InterruptedException {
            Thread.sleep(20);
            var records = new ArrayList<SourceRecord>();
            while (last < count && records.size() < 10) {
                last++;
                records.add(new SourceRecord(Map.of("lane", lane), Map.of("n", last), topic, Schema.STRING_SCHEMA, lane,
                    ROW, new Struct(ROW).put("lane", lane).put("n", last)));
            }
            return records;
        }
    }
}
