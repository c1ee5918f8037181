import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Clients that produce, commit offsets and change topics while the broker is killed repeatedly, and that record what it acknowledged.
 * Argument: address. Prints "ready" when they have started, and then "acknowledged N" many times a second. A line on stdin ends the load.
 * Then the program checks that the broker has everything that it acknowledged, and prints "ok CHECK" or "FAIL CHECK: REASON".
 */
public final class Load {
    private static final int PARTITIONS = 4;
    private static final List<String> CODECS = List.of("none", "lz4", "zstd");

    private final String server;
    private final AtomicLong acknowledged = new AtomicLong();
    /** The acknowledged offset of each record, by partition and by the number in the record. */
    private final Map<TopicPartition, Map<Long, Long>> offsets = new ConcurrentHashMap<>();
    /** The last acknowledged commit of the consumer group. */
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();
    private final Set<String> created = new ConcurrentSkipListSet<>();
    /** The acknowledged value of `retention.ms` by topic. */
    private final Map<String, String> configured = new ConcurrentHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private volatile boolean stopping;

    private Load(String server) {
        this.server = server;
    }

    public static void main(String[] args) throws Exception {
        new Load(args[0]).run();
        // Does not wait for the clients to close, which may take long after so many restarts of the broker.
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }

    private interface Work {
        void run() throws Exception;
    }

    private void run() throws Exception {
        try (Admin admin = admin()) {
            for (String codec : CODECS) admin.createTopics(List.of(new NewTopic("load-" + codec, PARTITIONS, (short) 1))).all().get();
        }
        List<Thread> threads = new ArrayList<>();
        for (String codec : CODECS) threads.add(start("producer " + codec, () -> produce(codec)));
        threads.add(start("committer", this::commit));
        threads.add(start("admin", this::administer));
        System.out.println("ready");
        Thread progress = start("progress", () -> {
            for (; !stopping; Thread.sleep(20)) System.out.println("acknowledged " + acknowledged.get());
        });
        new BufferedReader(new InputStreamReader(System.in)).readLine();
        stopping = true;
        progress.join();
        for (Thread each : threads) {
            each.join(60_000);
            if (each.isAlive()) failures.add(each.getName() + " did not end");
        }
        check("all clients recover from every kill", String.join(", ", failures));
        verify();
    }

    private Thread start(String name, Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Exception error) {
                synchronized (failures) {
                    failures.add(name + " failed: " + error);
                }
            }
        }, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void check(String what, String why) {
        System.out.println(why.isEmpty() ? "ok " + what : "FAIL " + what + ": " + why);
    }

    private Map<String, Object> configs(Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(more);
        configs.put("bootstrap.servers", server);
        configs.put("reconnect.backoff.max.ms", 100);
        configs.put("retry.backoff.ms", 20);
        return configs;
    }

    private Admin admin() {
        return Admin.create(configs(Map.of("default.api.timeout.ms", 60_000)));
    }

    /** An idempotent producer writes the numbers 0, 1, 2 and so on to each partition. */
    private void produce(String codec) throws Exception {
        Semaphore waiting = new Semaphore(2000);
        try (var producer = new KafkaProducer<>(configs(Map.of("compression.type", codec, "linger.ms", 1, "delivery.timeout.ms", 120_000)), new StringSerializer(), new StringSerializer())) {
            for (long number = 0; !stopping; number++) {
                long mine = number;
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    waiting.acquire();
                    TopicPartition to = new TopicPartition("load-" + codec, partition);
                    producer.send(new ProducerRecord<>(to.topic(), partition, "key", mine + " " + "x".repeat((int) (mine % 300))), (metadata, error) -> {
                        waiting.release();
                        if (error == null) {
                            offsets.computeIfAbsent(to, key -> new ConcurrentHashMap<>()).put(mine, metadata.offset());
                            acknowledged.incrementAndGet();
                        } else {
                            synchronized (failures) {
                                failures.add(to + " did not accept " + mine + ": " + error);
                            }
                        }
                    });
                }
            }
            producer.flush();
        }
    }

    /** Commits increasing offsets. The broker must return the last acknowledged one. */
    private void commit() throws Exception {
        TopicPartition partition = new TopicPartition("load-none", 0);
        try (var consumer = new KafkaConsumer<>(configs(Map.of("group.id", "committer", "default.api.timeout.ms", 60_000)), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            for (long offset = 1; !stopping; offset++) {
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(offset)));
                committed.put(partition, offset);
                if (offset % 20 == 0) {
                    long returned = consumer.committed(Set.of(partition)).get(partition).offset();
                    if (returned != offset) throw new IllegalStateException("committed " + offset + ", the broker returns " + returned);
                }
            }
        }
    }

    /** Creates topics and sets a config of each. */
    private void administer() throws Exception {
        try (Admin admin = admin()) {
            for (int number = 0; !stopping; number++) {
                String topic = "made-" + number;
                try {
                    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
                } catch (java.util.concurrent.ExecutionException error) {
                    // An earlier attempt has created the topic, but its response was lost.
                    if (!(error.getCause() instanceof TopicExistsException)) throw error;
                }
                created.add(topic);
                String value = String.valueOf(1_000_000 + number);
                admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(new AlterConfigOp(new ConfigEntry("retention.ms", value), AlterConfigOp.OpType.SET)))).all().get();
                configured.put(topic, value);
                Thread.sleep(20);
            }
        }
    }

    private void verify() throws Exception {
        for (String codec : CODECS) {
            List<String> faults = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) read(new TopicPartition("load-" + codec, partition), faults);
            check("every acknowledged record exists once, in order, at the acknowledged offset (" + codec + ")", String.join(", ", faults));
        }
        try (Admin admin = admin()) {
            var offsets = admin.listConsumerGroupOffsets("committer").partitionsToOffsetAndMetadata().get();
            List<String> faults = new ArrayList<>();
            committed.forEach((partition, offset) -> {
                if (offsets.get(partition) == null || offsets.get(partition).offset() < offset) faults.add(offset + " became " + offsets.get(partition));
            });
            check("the committed offset is at least the last acknowledged one", committed.isEmpty() ? "nothing was committed" : String.join(", ", faults));
            Set<String> topics = admin.listTopics().names().get();
            check("every created topic exists", created.size() < 5 ? "fewer than 5 were created" : String.join(", ", created.stream().filter(it -> !topics.contains(it)).toList()));
            List<String> lost = new ArrayList<>();
            for (var each : new TreeMap<>(configured).entrySet()) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, each.getKey());
                String value = admin.describeConfigs(List.of(resource)).all().get().get(resource).get("retention.ms").value();
                if (!value.equals(each.getValue())) lost.add(each.getKey());
            }
            check("every changed config has its new value", String.join(", ", lost));
        }
        System.out.println("counted " + acknowledged.get() + " records, " + committed.values().stream().mapToLong(it -> it).sum() + " commits, " + created.size() + " topics");
    }

    private void read(TopicPartition partition, List<String> faults) {
        Map<Long, Long> known = new HashMap<>(offsets.getOrDefault(partition, Map.of()));
        long next = 0;
        try (var consumer = new KafkaConsumer<>(configs(Map.of()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(200))) {
                    long number = Long.parseLong(each.value().substring(0, each.value().indexOf(' ')));
                    if (number != next && faults.size() < 5) faults.add(partition + " has " + number + " instead of " + next + " at offset " + each.offset());
                    next = number + 1;
                    Long offset = known.remove(number);
                    // The offset is -1 if the broker recognised a repeated batch as a duplicate but no longer knows its offset.
                    if (offset != null && offset >= 0 && offset != each.offset() && faults.size() < 5) faults.add(partition + " acknowledged " + number + " at offset " + offset + ", but it is at " + each.offset());
                }
            }
        }
        if (!known.isEmpty()) faults.add(partition + " lost " + known.size() + " acknowledged records");
        if (next == 0) faults.add(partition + " is empty");
    }
}
