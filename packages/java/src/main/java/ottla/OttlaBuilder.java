package ottla;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options of a broker. By default, it has a free port and keeps its data in memory. */
public final class OttlaBuilder {
    private final List<String> flags = new ArrayList<>();
    private final Map<String, Object> config = new LinkedHashMap<>();
    private Map<String, String> variables = Map.of();
    private boolean hasSchemaRegistry;
    private boolean isSecure;
    private int port;
    private Path dataDir;

    OttlaBuilder() {}

    /** Creates topics, to which {@link Ottla#reset} returns. */
    public OttlaBuilder topics(String... names) {
        return flags(Stream.of(names).map(name -> "--topics=" + name).toArray(String[]::new));
    }

    public OttlaBuilder topics(Topic... topics) {
        for (Topic topic : topics) {
            flags("--topics=" + Values.text(new Values(other -> null).tree(topic.properties(), "topics")));
        }
        return this;
    }

    /** Starts a cluster of this size. */
    public OttlaBuilder brokers(int count) {
        return flags("--brokers=" + count);
    }

    /** Starts a cluster with this number of controllers, and by default three brokers. */
    public OttlaBuilder controllers(int count) {
        // Of two equal flags, the later one counts.
        flags.add(0, "--brokers=3");
        return flags("--controllers=" + count);
    }

    /** Requires TLS and a password, which {@link Ottla#clientProperties} has. */
    public OttlaBuilder security() {
        isSecure = true;
        return this;
    }

    /**
     * Requires one way of signing in: "tls", "plain", "scram-sha-256", "scram-sha-512", "oauthbearer", "mtls" or
     * "aws-msk-iam". {@link Ottla#clientProperties} has what clients need for it.
     */
    public OttlaBuilder security(String way) {
        return flags("--sign-in=" + way);
    }

    /** Reads the users of SASL listeners from the section {@code KafkaServer} of a JAAS file. */
    public OttlaBuilder jaasFile(Path file) {
        variables = Map.of(Channel.JAVA_OPTIONS, "-Djava.security.auth.login.config=\"" + file + "\"");
        return this;
    }

    /** Allows tiered topics, with their remote storage in memory. */
    public OttlaBuilder remoteStorage() {
        return remoteStorage("memory");
    }

    /** The location is a folder or {@code s3://bucket/prefix}. */
    public OttlaBuilder remoteStorage(String location) {
        return flags("--remote-storage=" + location);
    }

    /** Sets a broker config of Apache Kafka. A collection becomes a list with commas. */
    public OttlaBuilder config(String name, Object value) {
        Objects.requireNonNull(value, () -> "the config " + name + " is null");
        config.put(name, value instanceof Collection<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value);
        return this;
    }

    /** Loads a YAML or JSON file with topics, schemas, records and users, to which {@link Ottla#reset} returns. */
    public OttlaBuilder contents(Path file) {
        return flags("--contents=" + file);
    }

    public OttlaBuilder schemaRegistry() {
        hasSchemaRegistry = true;
        return this;
    }

    /** Starts the HTTP proxy. */
    public OttlaBuilder proxy() {
        return flags("--proxy-port=0");
    }

    /** Offers the APIs of an older Apache Kafka, such as 2.8. */
    public OttlaBuilder release(String release) {
        return flags("--as=" + release);
    }

    /** Turns off the intended differences from Apache Kafka. */
    public OttlaBuilder strict() {
        return flags("--strict");
    }

    /** Starts with turbulence, which begins again after {@link Ottla#clear} and {@link Ottla#reset}. */
    public OttlaBuilder turbulence(int seed) {
        return flags("--turbulence=" + seed);
    }

    /** With a random seed, which a failed test prints. */
    public OttlaBuilder turbulence() {
        return flags("--turbulence=random");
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
        BrokerProcess process = BrokerProcess.start(words, isSecure, variables);
        try {
            Ottla ottla = new Ottla(process, new Control(process));
            ottla.logWarningsOfStart();
            return ottla;
        } catch (RuntimeException error) {
            process.stop();
            throw error;
        }
    }
}
