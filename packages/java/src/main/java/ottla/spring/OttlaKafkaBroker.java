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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import ottla.Ottla;
import ottla.OttlaException;
import ottla.Topic;
import ottla.UncheckedReads;

/** Ottla as Spring's {@link EmbeddedKafkaBroker}. Its constructor has the parameters of EmbeddedKafkaKraftBroker. */
public final class OttlaKafkaBroker implements EmbeddedKafkaBroker {
    private static final Duration ASSIGNMENT_LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(10);
    /** Spring keeps the contexts of earlier test classes open, with their brokers. */
    private static final Set<OttlaKafkaBroker> RUNNING = ConcurrentHashMap.newKeySet();

    private final int count;
    private final int partitions;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    private final Map<String, String> configs;
    private Runnable restoreProperties = () -> {};
    private boolean isOfAnnotation;
    private boolean hasSchemaRegistry;
    private boolean isSecure;
    private int[] ports;
    /** The ports that were asked for, as opposed to free ones. */
    private volatile Set<Integer> fixedPorts = Set.of();
    /** Null unless an annotation has started the broker for a Spring context. */
    private volatile CachedContext context;
    private String addressProperty = "spring.kafka.bootstrap-servers";
    private Duration adminTimeout = Duration.ofSeconds(DEFAULT_ADMIN_TIMEOUT);
    private volatile Ottla ottla;

    public OttlaKafkaBroker(int count, int partitions, String... topics) {
        this.count = count;
        this.partitions = partitions;
        this.topics.addAll(List.of(topics));
        configs = BrokerPlan.defaults(count, partitions);
        ports = new int[count];
    }

    /** For records, waits, faults and the clock. */
    public Ottla ottla() {
        if (ottla == null) {
            throw new IllegalStateException(BROKER_NEEDED);
        }
        return ottla;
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
        if (ottla != null) {
            return;
        }
        BrokerPlan plan = BrokerPlan.of(configs, ports);
        fixedPorts = plan.fixedPorts();
        isSecure = plan.isSecure();
        freeFixedPorts();
        if (hasSchemaRegistry) {
            plan.options().schemaRegistry();
        }
        ottla = plan.options().start();
        RUNNING.add(this);
        try {
            addTopics(topics.toArray(String[]::new));
        } catch (RuntimeException error) {
            destroy();
            throw error;
        }
        Map<String, String> properties = addressProperties();
        if (context != null) {
            // It would replace the URL in the properties of later contexts that have no registry.
            properties.remove(SystemAddresses.REGISTRY);
        }
        restoreProperties = SystemAddresses.set(properties, isOfAnnotation);
    }

    @Override
    public synchronized void destroy() {
        if (ottla == null) {
            return;
        }
        restoreProperties.run();
        RUNNING.remove(this);
        Ottla started = ottla;
        ottla = null;
        try {
            started.close();
        } catch (OttlaException mistake) {
            // Spring and JUnit only log the exception of a bean or a global broker.
            UncheckedReads.keep(mistake);
            throw mistake;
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
        return Optional.ofNullable(ottla);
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
        throwFirst(addTopicsWithResults(names));
    }

    @Override
    public void addTopics(NewTopic... added) {
        throwFirst(addTopicsWithResults(added));
    }

    @Override
    public Map<String, Exception> addTopicsWithResults(String... names) {
        return create(Stream.of(names).distinct().map(name -> new NewTopic(name, partitions, (short) count)).toList());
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
        if (ottla != null) {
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

    /** Returns the failure of each topic, or null for it. */
    private Map<String, Exception> create(List<NewTopic> added) {
        Map<String, Exception> failures = new HashMap<>();
        if (added.isEmpty()) {
            return failures;
        }
        if (isSecure) {
            added.forEach(topic -> failures.put(topic.name(), createWithoutClient(topic)));
            return failures;
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", getBrokersAsString()))) {
            CreateTopicsOptions options = new CreateTopicsOptions().timeoutMs((int) adminTimeout.toMillis());
            for (var result : admin.createTopics(added, options).values().entrySet()) {
                topics.add(result.getKey());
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
        topics.add(added.name());
        try {
            ottla().createTopics(size == -1 ? topic : topic.partitions(size));
            return null;
        } catch (OttlaException error) {
            return error;
        }
    }

    private void throwFirst(Map<String, Exception> failures) {
        for (Exception failure : failures.values()) {
            if (failure != null) {
                throw new KafkaException(failure + releaseAdvice(failure), failure);
            }
        }
    }

    /** Kafka 4 has removed topic configs, and has stricter limits for others. */
    private String releaseAdvice(Exception failure) {
        boolean mayHelp = failure.getCause() instanceof InvalidConfigurationException
                && !configs.containsKey(ProjectRelease.CONFIG);
        return ProjectRelease.find()
                .filter(release -> mayHelp && !release.startsWith("4."))
                .map(release -> "; these are the rules of Kafka 4, and the broker property " + ProjectRelease.CONFIG
                        + "=" + release + " gives those of the release in this project")
                .orElse("");
    }
}
