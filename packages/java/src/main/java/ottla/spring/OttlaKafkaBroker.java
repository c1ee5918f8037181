package ottla.spring;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import ottla.Ottla;
import ottla.OttlaBuilder;

/** Ottla as Spring's {@link EmbeddedKafkaBroker}. Its constructor has the parameters of EmbeddedKafkaKraftBroker. */
public final class OttlaKafkaBroker implements EmbeddedKafkaBroker {
    private static final Duration ASSIGNMENT_LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(10);
    /** The data is in memory, and Apache Kafka ignores {@code port}, which many tests set beside {@code listeners}. */
    private static final Set<String> IGNORED = Set.of("log.dir", "log.dirs", "port");

    private final int count;
    private final int partitions;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    private final Map<String, String> configs = new HashMap<>();
    private int firstPort;
    private String addressProperty = "spring.kafka.bootstrap-servers";
    private Duration adminTimeout = Duration.ofSeconds(DEFAULT_ADMIN_TIMEOUT);
    private volatile Ottla ottla;

    public OttlaKafkaBroker(int count, int partitions, String... topics) {
        this.count = count;
        this.partitions = partitions;
        this.topics.addAll(List.of(topics));
        // The configs of Spring's broker, where a cluster of Ottla has other defaults.
        configs.put("num.partitions", String.valueOf(partitions));
        configs.put("group.initial.rebalance.delay.ms", "0");
        configs.put("default.replication.factor", "1");
        configs.put("min.insync.replicas", "1");
        configs.put("offsets.topic.replication.factor", String.valueOf(count));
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
        boolean fit = ports.length == count
                && IntStream.range(0, count).allMatch(i -> ports[i] == (ports[0] == 0 ? 0 : ports[0] + i));
        if (!fit) {
            throw new IllegalArgumentException(
                    "ports must be " + count + " consecutive numbers, or all 0, but are " + Arrays.toString(ports));
        }
        firstPort = ports[0];
        return this;
    }

    @Override
    public OttlaKafkaBroker brokerProperties(Map<String, String> properties) {
        configs.putAll(properties);
        return this;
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
        OttlaBuilder options = Ottla.builder().port(configs.containsKey("listeners") ? 0 : firstPort);
        if (count != 1) {
            options.brokers(count);
        }
        configs.keySet().removeAll(IGNORED);
        configs.forEach(options::config);
        ottla = options.start();
        try {
            addTopics(topics.toArray(String[]::new));
        } catch (RuntimeException error) {
            destroy();
            throw error;
        }
        System.setProperty(addressProperty, getBrokersAsString());
        System.setProperty(SPRING_EMBEDDED_KAFKA_BROKERS, getBrokersAsString());
    }

    @Override
    public synchronized void destroy() {
        if (ottla != null) {
            ottla.close();
            ottla = null;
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

    private static void throwFirst(Map<String, Exception> failures) {
        for (Exception failure : failures.values()) {
            if (failure != null) {
                throw new KafkaException(failure);
            }
        }
    }
}
