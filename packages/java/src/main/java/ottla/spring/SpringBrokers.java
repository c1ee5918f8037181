package ottla.spring;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ReflectionUtils;
import ottla.Ottla;
import ottla.UncheckedReads;

/**
 * Runs Ottla for the objects of Spring's own broker classes, which ottla-switch has changed to call these methods. It
 * is not for use in tests. The objects have no common type, so their settings come from their fields.
 */
public final class SpringBrokers {
    private static final String ADDRESSES = "spring.embedded.kafka.brokers";
    private static final String GLOBAL_LISTENER = ".GlobalEmbeddedKafkaTestExecutionListener";
    private static final Map<Object, EmbeddedBroker> RUNNING = Collections.synchronizedMap(new IdentityHashMap<>());

    /** Null unless Spring's global broker has failed to start. */
    private static volatile IllegalStateException globalFailure;

    private SpringBrokers() {}

    public static void checkGlobalBroker() {
        if (globalFailure != null) {
            throw globalFailure;
        }
    }

    public static Ottla start(Object broker) {
        try {
            synchronized (broker) {
                if (running(broker) == null) {
                    startNew(broker);
                }
                return running(broker);
            }
        } catch (RuntimeException error) {
            // JUnit only logs it, and the application would use the address in its own properties.
            if (Stream.of(error.getStackTrace()).anyMatch(call -> call.getClassName().endsWith(GLOBAL_LISTENER))) {
                globalFailure = new IllegalStateException("the global broker has not started: " + error, error);
                UncheckedReads.keep(globalFailure);
            }
            throw error;
        }
    }

    public static void stop(Object broker) {
        Optional.ofNullable(RUNNING.remove(broker)).ifPresent(EmbeddedBroker::stop);
    }

    public static List<Ottla> running() {
        return List.copyOf(RUNNING.values()).stream().map(EmbeddedBroker::ottla).toList();
    }

    /** Null before the start and after the stop. */
    public static Ottla running(Object broker) {
        return Optional.ofNullable(RUNNING.get(broker)).map(EmbeddedBroker::ottla).orElse(null);
    }

    public static Ottla of(Object broker) {
        return Optional.ofNullable(running(broker))
                .orElseThrow(() -> new IllegalStateException("the embedded broker does not run"));
    }

    public static boolean hasZooKeeper(Object broker) {
        return ReflectionUtils.findField(broker.getClass(), "zkPort") != null;
    }

    /** The bootstrap servers of Spring Boot's clients. */
    public static String addressesOf(ApplicationContext context) {
        return BootConnectionDetails.addresses(context)
                .orElseGet(() -> context.getEnvironment().getProperty("spring.kafka.bootstrap-servers", ""));
    }

    private static void startNew(Object broker) {
        boolean hasZooKeeper = hasZooKeeper(broker);
        if (hasZooKeeper && (int) field(broker, "zkPort") != 0) {
            throw new IllegalArgumentException("zookeeperPort of the embedded broker cannot be honoured, because Ottla"
                    + " has no ZooKeeper: remove it; -Dottla.switch=off runs the tests on Apache Kafka");
        }
        int[] ports = (int[]) field(broker, "kafkaPorts");
        Map<String, String> configs = new HashMap<>();
        if (hasZooKeeper) {
            // As Apache Kafka's TestUtils sets it.
            configs.put("default.replication.factor", String.valueOf(ports.length));
        }
        ((Map<?, ?>) field(broker, "brokerProperties")).forEach((name, value) -> configs.put("" + name, "" + value));
        EmbeddedBroker asked = new EmbeddedBroker(
                configs, ports, (int) field(broker, "partitionsPerTopic"), (Duration) field(broker, "adminTimeout"));
        EmbeddedBroker embedded = hasZooKeeper ? asked : asked.withUsablePorts();
        embedded.start(List.of(((Set<?>) field(broker, "topics")).toArray(new String[0])));
        System.getLogger("ottla").log(System.Logger.Level.INFO, "the embedded broker is Ottla, by ottla-switch");
        RUNNING.put(broker, embedded);
        if (hasZooKeeper) {
            // Spring builds the addresses from this array.
            List<String> addresses = embedded.ottla().addresses();
            Arrays.setAll(ports, i -> Integer.parseInt(addresses.get(i).replaceAll(".*:", "")));
        }
        publishAddresses(broker);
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
