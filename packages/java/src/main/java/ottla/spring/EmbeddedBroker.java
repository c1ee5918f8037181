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

/** Ottla with the settings of Spring's broker. */
final class EmbeddedBroker {
    private static final String JAAS_FILE = "java.security.auth.login.config";

    private final Map<String, String> given;
    private final Map<String, String> configs;
    private final int count;
    private final int partitions;
    private final Duration adminTimeout;
    private final OttlaBuilder options = Ottla.builder();
    /** The ports that were asked for, as opposed to free ones. */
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

    void start(Collection<String> topics) {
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
        ottla = options.start();
        try {
            create(topics);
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

    private void create(Collection<String> topics) {
        String replicas = configs.get("default.replication.factor");
        boolean hasReplicas = replicas.equals(String.valueOf(count));
        // The control API is faster than a new admin client and needs no credentials, but it cannot choose replicas.
        if (topics.isEmpty() || count == 1 && hasReplicas || BrokerConfigs.isSecure(configs)) {
            for (String name : topics) {
                if (!hasReplicas) {
                    Warnings.warn("with TLS or SASL, " + name + " gets default.replication.factor=" + replicas);
                }
                ottla.createTopics(Topic.named(name).partitions(partitions));
            }
            return;
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", ottla.bootstrapServers()))) {
            List<NewTopic> added = topics.stream().map(name -> new NewTopic(name, partitions, (short) count)).toList();
            admin.createTopics(added, new CreateTopicsOptions().timeoutMs((int) adminTimeout.toMillis())).all().get();
        } catch (ExecutionException error) {
            throw new KafkaException(error);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new KafkaException(interruption);
        }
    }
}
