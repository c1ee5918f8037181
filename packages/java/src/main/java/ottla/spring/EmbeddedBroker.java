package ottla.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import ottla.Ottla;
import ottla.OttlaBuilder;
import ottla.OttlaException;
import ottla.Topic;
import ottla.UncheckedReads;

/** Ottla with the settings of Spring's broker. It is behind both annotations, the global brokers and the switch. */
final class EmbeddedBroker {
    private static final String JAAS_FILE = "java.security.auth.login.config";

    private final Map<String, String> given;
    private final Map<String, String> configs;
    private final int count;
    private final int partitions;
    private final Duration adminTimeout;
    private final OttlaBuilder options = Ottla.builder();
    private final Set<Integer> fixedPorts;
    private Ottla ottla;

    /** There is one port for each broker, and 0 is a free one. */
    EmbeddedBroker(Map<String, String> given, int[] ports, int partitions, Duration adminTimeout) {
        this.given = given;
        this.partitions = partitions;
        this.adminTimeout = adminTimeout;
        count = ports.length;
        boolean isOneByOne = !given.containsKey("listeners")
                && IntStream.range(0, count).anyMatch(i -> ports[i] != (ports[0] == 0 ? 0 : ports[0] + i));
        int first = isOneByOne ? 0 : ports[0];
        configs = BrokerConfigs.adapted(given, first);
        options.port(configs.containsKey("listeners") ? 0 : first);
        if (isOneByOne) {
            IntStream.of(ports).forEach(port -> options.flags("--broker-port=" + port));
        }
        fixedPorts = isOneByOne
                ? IntStream.of(ports).filter(port -> port != 0).boxed().collect(Collectors.toSet())
                : BrokerConfigs.fixedPorts(configs, first, count);
    }

    /** The ports that were asked for, as opposed to free ones. */
    Set<Integer> fixedPorts() {
        return fixedPorts;
    }

    /** Spring's broker in KRaft mode ignores fixed ports, so the cached contexts of a suite can name the same ones. */
    EmbeddedBroker withUsablePorts() {
        if (fixedPorts.stream().allMatch(EmbeddedBroker::isFree)) {
            return this;
        }
        Warnings.warn("of the ports " + fixedPorts + ", one is in use, so the embedded broker takes free ports, as"
                + " Spring's broker does in KRaft mode; clients must use ${spring.embedded.kafka.brokers}");
        Map<String, String> moved = new HashMap<>(given);
        moved.keySet().removeAll(Set.of("port", "advertised.listeners"));
        moved.computeIfPresent("listeners", (name, listeners) -> listeners.replaceAll(":\\d+\\s*(,|$)", ":0$1"));
        return new EmbeddedBroker(moved, new int[count], partitions, adminTimeout);
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    void start(Collection<String> topics, boolean hasSchemaRegistry) {
        // As Spring's broker has them, where Ottla has other defaults.
        Map.of("num.partitions", partitions, "group.initial.rebalance.delay.ms", 0, "default.replication.factor", 1,
                        "min.insync.replicas", 1, "offsets.topic.replication.factor", count)
                .forEach((name, value) -> configs.putIfAbsent(name, value.toString()));
        if (count != 1) {
            options.brokers(count).flags("--ids-from-zero");
        } else if (!configs.containsKey("broker.id")) {
            configs.putIfAbsent("node.id", "0");
        }
        configs.forEach(options::config);
        ProjectRelease.find().ifPresent(release -> options.flags("--default-as=" + release));
        // The property may also be meant for clients alone.
        if (System.getProperty(JAAS_FILE) != null && configs.values().toString().matches("(?is).*SASL_.*")) {
            String file = System.getProperty(JAAS_FILE).replaceFirst("^=", "");
            options.jaasFile(file.startsWith("file:/") ? Path.of(URI.create(file.replace(" ", "%20"))) : Path.of(file));
        }
        ottla = (hasSchemaRegistry ? options.schemaRegistry() : options).start();
        try {
            // The control API is faster than a new admin client.
            throwFirst(create(newTopics(topics), count == 1 && configs.get("default.replication.factor").equals("1")));
        } catch (RuntimeException error) {
            stop();
            throw error;
        }
    }

    Ottla ottla() {
        return ottla;
    }

    void stop() {
        try {
            ottla.close();
        } catch (OttlaException mistake) {
            // Spring and JUnit only log the exception of a bean or a global broker.
            UncheckedReads.keep(mistake);
            throw mistake;
        }
    }

    List<NewTopic> newTopics(Collection<String> names) {
        return names.stream().distinct().map(name -> new NewTopic(name, partitions, (short) count)).toList();
    }

    /** Returns the failure of each topic, or null for it. */
    Map<String, Exception> create(List<NewTopic> added, boolean isWithoutClient) {
        Map<String, Exception> failures = new HashMap<>();
        if (added.isEmpty() || isWithoutClient || BrokerConfigs.isSecure(configs)) {
            added.forEach(topic -> failures.put(topic.name(), createWithoutClient(topic)));
            return failures;
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", ottla.bootstrapServers()))) {
            CreateTopicsOptions limit = new CreateTopicsOptions().timeoutMs((int) adminTimeout.toMillis());
            for (var result : admin.createTopics(added, limit).values().entrySet()) {
                try {
                    result.getValue().get();
                    failures.put(result.getKey(), null);
                } catch (ExecutionException error) {
                    failures.put(result.getKey(), error);
                }
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new KafkaException(interruption);
        }
        return failures;
    }

    /** The control API needs no credentials, but it cannot choose replicas. Returns the failure, or null. */
    private Exception createWithoutClient(NewTopic added) {
        var assignments = added.replicasAssignments();
        String replicas = configs.get("default.replication.factor");
        if (assignments != null || added.replicationFactor() > 0 && !replicas.equals("" + added.replicationFactor())) {
            Warnings.warn("with TLS or SASL, " + added.name() + " gets default.replication.factor=" + replicas);
        }
        int size = assignments == null ? added.numPartitions() : assignments.size();
        Topic topic = Topic.named(added.name()).config(added.configs() == null ? Map.of() : added.configs());
        try {
            ottla.createTopics(size == -1 ? topic : topic.partitions(size));
            return null;
        } catch (OttlaException error) {
            return error;
        }
    }

    static void throwFirst(Map<String, Exception> failures) {
        for (Exception failure : failures.values()) {
            if (failure != null) {
                throw new KafkaException(failure);
            }
        }
    }
}
