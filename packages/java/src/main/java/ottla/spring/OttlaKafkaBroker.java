package ottla.spring;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import ottla.Ottla;

/** Ottla as Spring's {@link EmbeddedKafkaBroker}. Its constructor has the parameters of EmbeddedKafkaKraftBroker. */
public final class OttlaKafkaBroker implements EmbeddedKafkaBroker {
    private static final Duration ASSIGNMENT_LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(10);
    /** Spring keeps the contexts of earlier test classes open, with their brokers. */
    private static final Set<OttlaKafkaBroker> RUNNING = ConcurrentHashMap.newKeySet();

    private final int count;
    private final int partitions;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    private final Map<String, String> configs = new HashMap<>();
    private Runnable restoreProperties = () -> {};
    private boolean isOfAnnotation;
    private boolean hasSchemaRegistry;
    private int[] ports;
    /** The ports that were asked for, as opposed to free ones. */
    private volatile Set<Integer> fixedPorts = Set.of();
    /** Null unless an annotation has started the broker for a Spring context. */
    private volatile CachedContext context;
    private String addressProperty = "spring.kafka.bootstrap-servers";
    private Duration adminTimeout = Duration.ofSeconds(DEFAULT_ADMIN_TIMEOUT);
    /** Null before the start and after the stop. */
    private volatile EmbeddedBroker broker;

    public OttlaKafkaBroker(int count, int partitions, String... topics) {
        this.count = count;
        this.partitions = partitions;
        this.topics.addAll(List.of(topics));
        ports = new int[count];
    }

    /** For records, waits, faults and the clock. */
    public Ottla ottla() {
        return started().ottla();
    }

    private EmbeddedBroker started() {
        return Optional.ofNullable(broker).orElseThrow(() -> new IllegalStateException(BROKER_NEEDED));
    }

    @Override
    public OttlaKafkaBroker kafkaPorts(int... ports) {
        if (ports.length != count) {
            throw new IllegalArgumentException(
                    "ports must have one number for each of " + count + " brokers, but is " + Arrays.toString(ports));
        }
        checkNotStarted("kafkaPorts");
        this.ports = ports.clone();
        return this;
    }

    @Override
    public OttlaKafkaBroker brokerProperties(Map<String, String> properties) {
        checkNotStarted("brokerProperties");
        configs.putAll(properties);
        return this;
    }

    public OttlaKafkaBroker brokerProperty(String name, Object value) {
        return brokerProperties(Map.of(name, value.toString()));
    }

    /** Starts a schema registry. Its URL is in the property {@code spring.kafka.properties.schema.registry.url}. */
    public OttlaKafkaBroker schemaRegistry() {
        checkNotStarted("schemaRegistry");
        hasSchemaRegistry = true;
        return this;
    }

    public void setAdminTimeout(int seconds) {
        adminTimeout(seconds);
    }

    @Override
    public OttlaKafkaBroker brokerListProperty(String name) {
        addressProperty = name;
        return this;
    }

    @Override
    public OttlaKafkaBroker adminTimeout(int seconds) {
        adminTimeout = Duration.ofSeconds(seconds);
        return this;
    }

    /** Starts the broker, unless it runs. */
    @Override
    public synchronized void afterPropertiesSet() {
        if (broker != null) {
            return;
        }
        EmbeddedBroker planned = new EmbeddedBroker(configs, ports, partitions, adminTimeout);
        fixedPorts = planned.fixedPorts();
        freeFixedPorts();
        planned.start(topics, hasSchemaRegistry);
        broker = planned;
        RUNNING.add(this);
        Map<String, String> properties = addressProperties();
        if (context != null) {
            // It would replace the URL in the properties of later contexts that have no registry.
            properties.remove(SystemAddresses.REGISTRY);
        }
        restoreProperties = SystemAddresses.set(properties, isOfAnnotation);
    }

    @Override
    public synchronized void destroy() {
        EmbeddedBroker stopped = broker;
        if (stopped != null) {
            restoreProperties.run();
            RUNNING.remove(this);
            broker = null;
            stopped.stop();
        }
    }

    /** Calls the function with a new admin client, and closes that. */
    public void doWithAdmin(java.util.function.Consumer<AdminClient> function) {
        doWithAdminFunction(admin -> {
            function.accept(admin);
            return null;
        });
    }

    public <T> T doWithAdminFunction(Function<AdminClient, T> function) {
        try (AdminClient admin = AdminClient.create(Map.of("bootstrap.servers", getBrokersAsString()))) {
            return function.apply(admin);
        }
    }

    Map<String, String> addressProperties() {
        Map<String, String> properties = new HashMap<>();
        properties.put(addressProperty, getBrokersAsString());
        properties.put(SPRING_EMBEDDED_KAFKA_BROKERS, getBrokersAsString());
        if (hasSchemaRegistry) {
            properties.put(SystemAddresses.REGISTRY, ottla().schemaRegistryUrl());
        }
        return properties;
    }

    Optional<Ottla> running() {
        return Optional.ofNullable(broker).map(EmbeddedBroker::ottla);
    }

    Set<Integer> fixedPorts() {
        return fixedPorts;
    }

    void belongsToAnnotation(CachedContext owner) {
        isOfAnnotation = true;
        context = owner;
    }

    /**
     * Spring's broker in KRaft mode ignores the ports, so test classes can have the same ones. On another port, a
     * client with the fixed address would reach the earlier broker, and a wait for no records would pass on this one.
     */
    private void freeFixedPorts() {
        for (OttlaKafkaBroker other : RUNNING) {
            if (Collections.disjoint(fixedPorts, other.fixedPorts)) {
                continue;
            }
            if (other.context == null) {
                throw new IllegalStateException("another embedded broker still has the ports " + other.fixedPorts
                        + "; remove the fixed ports, or stop that broker first, for example with @DirtiesContext");
            }
            RunningClass.userOf(other.context, context).ifPresent(user -> {
                throw new IllegalStateException(user + " still runs with a broker on the ports " + other.fixedPorts
                        + "; remove the fixed ports, or give both classes a @ResourceLock");
            });
            other.context.close();
            // A context that failed to start is not in the cache.
            other.destroy();
        }
    }

    @Override
    public String getBrokersAsString() {
        return ottla().bootstrapServers();
    }

    @Override
    public Set<String> getTopics() {
        return new HashSet<>(topics);
    }

    @Override
    public int getPartitionsPerTopic() {
        return partitions;
    }

    @Override
    public void addTopics(String... names) {
        EmbeddedBroker.throwFirst(addTopicsWithResults(names));
    }

    @Override
    public void addTopics(NewTopic... added) {
        EmbeddedBroker.throwFirst(addTopicsWithResults(added));
    }

    @Override
    public Map<String, Exception> addTopicsWithResults(String... names) {
        return create(started().newTopics(List.of(names)));
    }

    @Override
    public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
        for (NewTopic topic : added) {
            if (topics.contains(topic.name())) {
                throw new IllegalArgumentException("topic already exists: " + topic);
            }
            if (topic.replicationFactor() > count) {
                throw new IllegalArgumentException("the replication factor exceeds the brokers' count: " + topic);
            }
        }
        return create(List.of(added));
    }

    @Override
    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
        consumeFromAllEmbeddedTopics(consumer, false);
    }

    @Override
    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(String[]::new));
    }

    @Override
    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
        consumeFromEmbeddedTopics(consumer, false, topic);
    }

    @Override
    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
    }

    @Override
    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
        consumeFromEmbeddedTopics(consumer, false, names);
    }

    @Override
    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
        if (!topics.containsAll(List.of(names))) {
            throw new IllegalStateException("not all of " + List.of(names) + " are embedded topics: " + topics);
        }
        awaitAssignment(consumer, List.of(names));
        Set<TopicPartition> assigned = consumer.assignment();
        if (seekToEnd) {
            consumer.seekToEnd(assigned);
            // A seek is lazy, and would also skip the records that the test sends next.
            assigned.forEach(consumer::position);
        } else {
            consumer.seekToBeginning(assigned);
        }
    }

    private void checkNotStarted(String method) {
        if (broker != null) {
            Warnings.warn(method + " has no effect until the next start, because the broker already runs");
        }
    }

    /** An assignment can be empty, so only a listener shows that it has happened. */
    private static void awaitAssignment(Consumer<?, ?> consumer, List<String> names) {
        AtomicBoolean isWaiting = new AtomicBoolean(true);
        consumer.subscribe(names, new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
                isWaiting.set(false);
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
        });
        for (long start = System.nanoTime(); isWaiting.get(); consumer.poll(POLL)) {
            if (System.nanoTime() - start > ASSIGNMENT_LIMIT.toNanos()) {
                throw new IllegalStateException("the consumer got no assignment for " + names);
            }
        }
    }

    private Map<String, Exception> create(List<NewTopic> added) {
        Map<String, Exception> failures = started().create(added, false);
        topics.addAll(failures.keySet());
        return failures;
    }
}
