package oracle;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.*;

/** The Java twin of tests/ConnectPlugins/LineSink.cs. It appends one line per record to "file". */
public class LineSink extends SinkConnector {
    private Map<String, String> settings;

    public String version() { return "1"; }
    public void start(Map<String, String> given) { settings = given; }
    public void stop() { }
    public Class<? extends Task> taskClass() { return Writing.class; }
    public List<Map<String, String>> taskConfigs(int most) { return Collections.nCopies(most, settings); }

    public ConfigDef config() {
        return new ConfigDef().define("file", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "Where the lines go.");
    }

    public static class Writing extends SinkTask {
        private Path file;

        public String version() { return "1"; }
        public void start(Map<String, String> settings) { file = Path.of(settings.get("file")); }
        public void stop() { }

        public void put(Collection<SinkRecord> records) {
            var lines = new StringBuilder();
            for (var record : records)
                lines.append(record.topic() + "\t" + record.kafkaPartition() + "\t" + record.kafkaOffset()
                    + "\t" + record.value() + "\n");
            try {
                Files.writeString(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
