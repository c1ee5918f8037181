package ottla.spring;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;
import ottla.Ottla;
import ottla.OttlaBuilder;
import ottla.Topic;
import ottla.UncheckedReads;

/**
 * Runs Ottla for the objects of Spring's own broker classes, which ottla-switch has changed to call these methods. It
 * is not for use in tests. The objects have no common type, so their settings come from their fields.
 */
public final class SpringBrokers {
    private static final String ADDRESSES = "spring.embedded.kafka.brokers";
    private static final String GLOBAL_LISTENER = ".GlobalEmbeddedKafkaTestExecutionListener";
    private static final Map<Object, Ottla> RUNNING = Collections.synchronizedMap(new IdentityHashMap<>());

    private SpringBrokers() {}

    public static void start(Object broker) {
        try {
            synchronized (broker) {
                if (running(broker) == null) {
                    startNew(broker);
                }
            }
        } catch (RuntimeException error) {
            // JUnit only logs it, and the application would use the address in its own properties.
            if (Stream.of(error.getStackTrace()).anyMatch(call -> call.getClassName().endsWith(GLOBAL_LISTENER))) {
                GlobalState.failure = error;
                UncheckedReads.keep(GlobalState.notStarted());
            }
            throw error;
        }
    }

    public static void stop(Object broker) {
        Ottla ottla = RUNNING.remove(broker);
        if (ottla != null) {
            ottla.close();
        }
    }

    /** Null before the start and after the stop. */
    public static Ottla running(Object broker) {
        return RUNNING.get(broker);
    }

    public static String addresses(Object broker) {
        return Optional.ofNullable(running(broker))
                .orElseThrow(() -> new IllegalStateException("the embedded broker does not run"))
                .bootstrapServers();
    }

    public static RuntimeException refusal(String message) {
        return new UnsupportedOperationException(message);
    }

    private static void startNew(Object broker) {
        boolean hasZooKeeper = ReflectionUtils.findField(broker.getClass(), "zkPort") != null;
        if (hasZooKeeper && (int) field(broker, "zkPort") != 0) {
            throw new IllegalArgumentException("zookeeperPort of the embedded broker cannot be honoured, because Ottla"
                    + " has no ZooKeeper: remove it; -Dottla.switch=off runs the tests on Apache Kafka");
        }
        int[] ports = (int[]) field(broker, "kafkaPorts");
        int partitions = (int) field(broker, "partitionsPerTopic");
        Map<String, String> configs = BrokerPlan.defaults(ports.length, partitions);
        if (hasZooKeeper) {
            // As Apache Kafka's TestUtils sets it.
            configs.put("default.replication.factor", String.valueOf(ports.length));
        }
        ((Map<?, ?>) field(broker, "brokerProperties")).forEach((name, value) -> configs.put("" + name, "" + value));
        if (ports.length == 1 && !configs.containsKey("broker.id")) {
            configs.putIfAbsent("node.id", "0");
        }
        BrokerPlan plan = BrokerPlan.of(configs, ports);
        OttlaBuilder options = (hasZooKeeper ? plan : withUsablePorts(plan, configs, ports.length)).options();
        ProjectRelease.find().ifPresent(release -> options.flags("--default-as=" + release));
        Ottla ottla = options.start();
        System.getLogger("ottla").log(System.Logger.Level.INFO, "the embedded broker is Ottla, by ottla-switch");
        RUNNING.put(broker, ottla);
        try {
            if (hasZooKeeper) {
                // Spring builds the addresses from this array.
                List<String> addresses = ottla.addresses();
                Arrays.setAll(ports, i -> Integer.parseInt(addresses.get(i).replaceAll(".*:", "")));
            }
            createTopics(broker, ports.length == 1 || plan.isSecure(), partitions);
            publishAddresses(broker);
        } catch (RuntimeException error) {
            stop(broker);
            throw error;
        }
    }

    /** Spring's broker in KRaft mode ignores fixed ports, so the cached contexts of a suite can name the same ones. */
    private static BrokerPlan withUsablePorts(BrokerPlan plan, Map<String, String> configs, int count) {
        if (plan.fixedPorts().stream().allMatch(SpringBrokers::isFree)) {
            return plan;
        }
        Warnings.warn("of the ports " + plan.fixedPorts() + ", one is in use, so the embedded broker takes free ports,"
                + " as Spring's broker does in KRaft mode; clients must use ${" + ADDRESSES + "}");
        configs.keySet().removeAll(Set.of("port", "advertised.listeners"));
        configs.computeIfPresent("listeners", (name, listeners) -> listeners.replaceAll(":\\d+\\s*(,|$)", ":0$1"));
        return BrokerPlan.of(configs, new int[count]);
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /** The control API is faster than a new admin client and needs no credentials, but it cannot choose replicas. */
    private static void createTopics(Object broker, boolean isWithoutClient, int partitions) {
        String[] names = ((Set<?>) field(broker, "topics")).toArray(new String[0]);
        if (names.length > 0 && isWithoutClient) {
            running(broker).createTopics(
                    Stream.of(names).map(name -> Topic.named(name).partitions(partitions)).toArray(Topic[]::new));
        } else if (names.length > 0) {
            var addTopics = ReflectionUtils.findMethod(broker.getClass(), "addTopics", String[].class);
            ReflectionUtils.invokeMethod(addTopics, broker, (Object) names);
        }
    }

    private static void publishAddresses(Object broker) {
        String property = Optional.ofNullable((String) field(broker, "brokerListProperty"))
                .orElse(System.getProperty(ADDRESSES + ".property", ADDRESSES));
        // Spring's destroy() removes the property of this name.
        ReflectionUtils.setField(declared(broker, "brokerListProperty"), broker, property);
        var getter = ReflectionUtils.findMethod(broker.getClass(), "getBrokersAsString");
        String addresses = (String) ReflectionUtils.invokeMethod(getter, broker);
        System.setProperty(property, addresses);
        System.setProperty(ADDRESSES, addresses);
    }

    private static Object field(Object broker, String name) {
        return ReflectionUtils.getField(declared(broker, name), broker);
    }

    private static Field declared(Object broker, String name) {
        Field field = ReflectionUtils.findField(broker.getClass(), name);
        if (field == null) {
            throw new IllegalStateException("ottla-switch does not know this release of spring-kafka-test, which has"
                    + " no field " + name + "; -Dottla.switch=off runs the tests on Apache Kafka");
        }
        ReflectionUtils.makeAccessible(field);
        return field;
    }
}
