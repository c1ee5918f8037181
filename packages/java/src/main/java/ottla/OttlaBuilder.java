package ottla;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The options of a broker. By default, it has a free port and keeps its data in memory. */
public final class OttlaBuilder {
    private final List<String> flags = new ArrayList<>();
    private final Map<String, Object> config = new LinkedHashMap<>();
    private boolean hasSchemaRegistry;
    private int port;
    private Path dataDir;

    OttlaBuilder() {}

    /** Starts a cluster of this size. */
    public OttlaBuilder brokers(int count) {
        return flags("--brokers=" + count);
    }

    /** Sets a broker config of Apache Kafka. */
    public OttlaBuilder config(String name, Object value) {
        config.put(name, value);
        return this;
    }

    /** Loads a JSON file with topics, records, users and groups, to which {@link Ottla#reset} returns. */
    public OttlaBuilder contents(Path file) {
        return flags("--contents=" + file);
    }

    public OttlaBuilder schemaRegistry() {
        hasSchemaRegistry = true;
        return this;
    }

    /** Offers the APIs of an older Apache Kafka, such as 2.8. */
    public OttlaBuilder release(String release) {
        return flags("--as=" + release);
    }

    /** Turns off the intended differences from Apache Kafka. */
    public OttlaBuilder strict() {
        return flags("--strict");
    }

    /** The port of the first broker; the others get the following ones. */
    public OttlaBuilder port(int first) {
        port = first;
        return this;
    }

    /** Keeps the data in a folder instead of in memory. */
    public OttlaBuilder dataDir(Path folder) {
        dataDir = folder;
        return this;
    }

    /** Adds other flags of {@code ottla start}. */
    public OttlaBuilder flags(String... more) {
        flags.addAll(List.of(more));
        return this;
    }

    /** Returns when clients can connect. */
    public Ottla start() {
        List<String> words = new ArrayList<>();
        words.add(dataDir == null ? "--memory" : "--data-dir=" + dataDir);
        words.add(hasSchemaRegistry ? "--schema-registry-port=0" : "--no-schema-registry");
        if (!config.containsKey("listeners") || port != 0) {
            words.addAll(List.of("--host=localhost", "--port=" + port));
        }
        if (!config.containsKey("ottla.metrics.listener")) {
            words.add("--no-metrics");
        }
        config.forEach((name, value) -> words.add("--config=" + name + "=" + value));
        words.addAll(flags);
        BrokerProcess process = BrokerProcess.start(words);
        try {
            return new Ottla(process, new Control(process.controlUrl()));
        } catch (RuntimeException error) {
            process.stop();
            throw error;
        }
    }
}
