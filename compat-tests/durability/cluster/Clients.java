import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Clients of a cluster whose brokers fail. An idempotent producer writes the numbers 0, 1, 2 and so on for each key to the topic
 * `events`. Two members of a classic group copy them to the topic `copies` in transactions. Two members of a group with the consumer
 * protocol (KIP-848) read `copies`. Arguments: bootstrap servers, and configs as NAME=VALUE.
 *
 * Prints "counts ACKNOWLEDGED COPIED READ OVERTAKEN" twice a second. Reads the commands of `run` from stdin. Prints the output of each command,
 * and then "done" or "failed REASON".
 */
public final class Clients {
    private static final int PARTITIONS = 6;
    private static final int KEYS = 60;
    private static final int RECORDS_PER_ROUND = 25;
    /** Each round causes a transaction, so this sets the CPU time of the suites that use these clients. */
    private static final int ROUND_MS = 60;
    private static final int ATTEMPTS_PER_ABORT = 15;
    private static final long LIMIT_MS = 120_000;
    private static final int READY_CHECKS = 10;

    private final String addresses;
    private final Map<String, String> given = new HashMap<>();
    private final Admin admin;
    private final int[] next = new int[KEYS];
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger copied = new AtomicInteger();
    /** Records that were acknowledged after a later one of their partition. */
    private final AtomicInteger overtaken = new AtomicInteger();
    private final long[] highestOffsets = new long[PARTITIONS];
    /** The sum of `positionHash` over all acknowledged records. */
    private long positionHashes;
    /** Records that were acknowledged without an offset, as a duplicate of an old batch. */
    private int withoutOffset;
    private final BitSet[] read = IntStream.range(0, KEYS).mapToObj(key -> new BitSet()).toArray(BitSet[]::new);
    private int readCount;
    private final List<Thread> threads = new ArrayList<>();
    private Thread producing;
    private boolean hasCopiers;
    private volatile boolean isProducing = true;
    private volatile boolean isRunning = true;
    /** The producer takes it for each round. */
    private final Semaphore sending = new Semaphore(1, true);

    public static void main(String[] args) throws Exception {
        Clients clients = new Clients(args);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command; (command = commands.readLine()) != null; ) {
            try {
                clients.run(command);
                System.out.println("done");
            } catch (Exception failure) {
                System.out.println("failed " + command + ": " + failure);
            }
        }
        System.exit(0);
    }

    private Clients(String[] args) {
        this.addresses = args[0];
        for (int at = 1; at < args.length; at++) given.put(args[at].split("=", 2)[0], args[at].split("=", 2)[1]);
        this.admin = Admin.create(configs(Map.of("request.timeout.ms", 5_000, "default.api.timeout.ms", 30_000)));
    }

    private void run(String command) throws Exception {
        switch (command) {
            case "create" -> create();
            case "create-producer" -> createProducer();
            case "settle" -> settle();
            case "pause" -> pause();
            case "resume" -> sending.release();
            case "require-both-copies" -> setMinIsrOfCopies(2);
            case "require-one-copy" -> setMinIsrOfCopies(1);
            case "elect" -> elect();
            case "reassign" -> reassign();
            case "ends" -> ends().forEach((partition, end) -> System.out.println("end " + partition.topic() + " " + partition.partition() + " " + end));
            case "finish" -> finish();
            case "verify" -> verify();
            default -> throw new IllegalArgumentException("unknown command");
        }
    }

    /** Creates the topics and starts the clients. `copies` has two replicas, so that one of them can move to the third broker. */
    private void create() throws Exception {
        admin.createTopics(List.of(
            new NewTopic("events", PARTITIONS, (short) 3),
            new NewTopic("copies", PARTITIONS, (short) 2).configs(Map.of("min.insync.replicas", "1")))).all().get();
        settle();
        hasCopiers = true;
        startProducer(Map.of("request.timeout.ms", 5_000, "delivery.timeout.ms", 180_000));
        for (int member = 0; member < 2; member++) {
            String id = "copier-" + member;
            start(new Thread(() -> untilEnd(() -> copy(id)), id));
            start(new Thread(() -> untilEnd(this::read), "reader-" + member));
        }
        start(new Thread(this::report, "report"));
    }

    /**
     * Creates `events` with every order of three brokers, and starts only its producer. With the default timeouts and fresh metadata,
     * it finds a new leader while its requests still wait at a frozen one.
     */
    private void createProducer() throws Exception {
        admin.createTopics(List.of(new NewTopic("events", Map.of(
            0, List.of(1, 2, 3), 1, List.of(1, 3, 2), 2, List.of(2, 1, 3), 3, List.of(2, 3, 1), 4, List.of(3, 1, 2), 5, List.of(3, 2, 1))))).all().get();
        settle();
        startProducer(Map.of("metadata.max.age.ms", 2_000));
        start(new Thread(this::report, "report"));
    }

    private void startProducer(Map<String, Object> timing) {
        producing = new Thread(() -> produce(timing), "producer");
        start(producing);
    }

    private void setMinIsrOfCopies(int replicas) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("min.insync.replicas", "" + replicas), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "copies"), List.of(change))).all().get();
    }

    private void start(Thread thread) {
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
    }

    private Map<String, Object> configs(Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(Map.of("bootstrap.servers", addresses, "reconnect.backoff.max.ms", 200, "retry.backoff.max.ms", 200));
        configs.putAll(given);
        configs.putAll(more);
        return configs;
    }

    private void produce(Map<String, Object> timing) {
        Map<String, Object> configs = configs(Map.of("acks", "all", "enable.idempotence", true, "linger.ms", 5, "max.block.ms", 180_000));
        configs.putAll(timing);
        Random random = new Random(1);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            while (isProducing) {
                sending.acquireUninterruptibly();
                for (int i = 0; i < RECORDS_PER_ROUND; i++) {
                    int key = random.nextInt(KEYS);
                    int number = next[key]++;
                    producer.send(new ProducerRecord<>("events", "" + key, "" + number), (where, error) -> {
                        if (error != null) {
                            if (failed.incrementAndGet() <= 3) log("not written: " + error);
                            return;
                        }
                        acknowledged.incrementAndGet();
                        if (where.offset() < highestOffsets[where.partition()]) overtaken.incrementAndGet();
                        else highestOffsets[where.partition()] = where.offset();
                        if (where.offset() < 0) withoutOffset++;
                        else positionHashes += positionHash(where.partition(), where.offset(), key, number);
                    });
                }
                sending.release();
                sleep(ROUND_MS);
            }
        }
    }

    /** Stops the producer until "resume", and waits until all its records have an answer, and no transaction lacks a marker. */
    private void pause() throws Exception {
        sending.acquireUninterruptibly();
        while (acknowledged.get() + failed.get() < IntStream.of(next).sum()) sleep(ROUND_MS);
        while (readCount() < acknowledged.get() || hasUnfinishedTransaction()) sleep(ROUND_MS);
    }

    private boolean hasUnfinishedTransaction() throws Exception {
        var unfinished = List.of(TransactionState.ONGOING, TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT);
        try {
            return !admin.listTransactions(new ListTransactionsOptions().filterStates(unfinished)).all().get().isEmpty();
        } catch (ExecutionException unknown) {
            // The admin client cannot repeat this request for a single broker, and fails if one has closed its connection.
            log("lists the transactions again after " + unknown);
            return true;
        }
    }

    /** Returns a hash of a record with its partition and offset. */
    private static long positionHash(int partition, long offset, int key, int number) {
        long hash = ((partition * 31L + offset) * 31 + key) * 0x9E3779B97F4A7C15L + number;
        return (hash ^ (hash >>> 29)) * 0xBF58476D1CE4E5B9L;
    }

    /** Runs a client, and starts it again after a fatal error. */
    private void untilEnd(Runnable client) {
        while (isRunning) {
            try {
                client.run();
            } catch (RuntimeException failure) {
                log("restarts after " + failure);
                sleep(200);
            }
        }
    }

    private void copy(String id) {
        Map<String, Object> consuming = configs(Map.of("group.id", "copiers", "enable.auto.commit", false, "auto.offset.reset", "earliest",
            "isolation.level", "read_committed", "session.timeout.ms", 6_000, "heartbeat.interval.ms", 500, "request.timeout.ms", 5_000, "max.poll.records", 200));
        Map<String, Object> producing = configs(Map.of("transactional.id", id, "transaction.timeout.ms", 20_000, "request.timeout.ms", 5_000,
            "delivery.timeout.ms", 60_000, "max.block.ms", 60_000));
        int attempts = 0;
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer());
             KafkaConsumer<String, String> consumer = new KafkaConsumer<>(consuming, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of("events"));
            while (isRunning) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) continue;
                producer.beginTransaction();
                for (ConsumerRecord<String, String> record : records) producer.send(new ProducerRecord<>("copies", record.key(), record.value()));
                if (++attempts % ATTEMPTS_PER_ABORT == 0) {
                    producer.flush();
                    producer.abortTransaction();
                    rewind(consumer);
                    continue;
                }
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                producer.commitTransaction();
                copied.addAndGet(records.count());
            }
        }
    }

    /** Lets the consumer read the records of an aborted transaction again. */
    private static void rewind(KafkaConsumer<String, String> consumer) {
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(consumer.assignment());
        for (TopicPartition partition : consumer.assignment()) {
            OffsetAndMetadata offset = committed.get(partition);
            if (offset == null) consumer.seekToBeginning(List.of(partition));
            else consumer.seek(partition, offset);
        }
    }

    private void read() {
        Map<String, Object> configs = configs(Map.of("group.id", "readers", "group.protocol", "consumer", "auto.offset.reset", "earliest",
            "auto.commit.interval.ms", 1_000, "isolation.level", "read_committed", "request.timeout.ms", 5_000));
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("copies"));
            while (isRunning) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    synchronized (read) {
                        BitSet numbers = read[Integer.parseInt(record.key())];
                        int number = Integer.parseInt(record.value());
                        if (!numbers.get(number)) readCount++;
                        numbers.set(number);
                    }
                }
            }
        }
    }

    private int readCount() {
        synchronized (read) {
            return readCount;
        }
    }

    private void report() {
        while (isRunning) {
            System.out.println("counts " + acknowledged + " " + copied + " " + readCount() + " " + overtaken);
            sleep(500);
        }
    }

    private List<TopicDescription> topics() throws Exception {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        return List.copyOf(admin.describeTopics(names).allTopicNames().get().values());
    }

    /**
     * Waits until every replica is in sync and no partition is being reassigned. Several checks in a row must find that, because a broker
     * that was suspended first responds with old metadata.
     */
    private void settle() throws Exception {
        String notReady = "";
        int readyChecks = 0;
        for (long deadline = System.currentTimeMillis() + LIMIT_MS; System.currentTimeMillis() < deadline; sleep(200)) {
            try {
                notReady = topics().stream().flatMap(topic -> topic.partitions().stream()
                    .filter(partition -> isMissing(partition.leader()) || partition.isr().size() < partition.replicas().size())
                    .map(partition -> topic.name() + partition)).limit(3).collect(Collectors.joining("; "));
                readyChecks = notReady.isEmpty() && admin.listPartitionReassignments().reassignments().get().isEmpty() ? readyChecks + 1 : 0;
                if (readyChecks == READY_CHECKS) return;
            } catch (ExecutionException failure) {
                notReady = failure.getMessage();
            }
        }
        throw new IllegalStateException("not all replicas are in sync: " + notReady);
    }

    private static boolean isMissing(Node leader) {
        return leader == null || leader.isEmpty();
    }

    /** Elects the preferred leaders of all partitions. */
    private void elect() throws Exception {
        Map<TopicPartition, Optional<Throwable>> results = admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        for (Optional<Throwable> result : results.values())
            if (result.isPresent() && !(result.get() instanceof ElectionNotNeededException)) throw new IllegalStateException(result.get());
        log("preferred leaders elected for " + results.size() + " partitions");
    }

    /** Moves one replica of each partition of `copies` to the broker without a replica, and makes that the preferred leader. */
    private void reassign() throws Exception {
        List<Integer> brokers = admin.describeCluster().nodes().get().stream().map(Node::id).toList();
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        for (TopicPartitionInfo partition : admin.describeTopics(List.of("copies")).allTopicNames().get().get("copies").partitions()) {
            List<Integer> replicas = partition.replicas().stream().map(Node::id).toList();
            int newReplica = brokers.stream().filter(id -> !replicas.contains(id)).findFirst().orElseThrow();
            moves.put(new TopicPartition("copies", partition.partition()), Optional.of(new NewPartitionReassignment(List.of(newReplica, replicas.get(0)))));
        }
        admin.alterPartitionReassignments(moves).all().get();
        settle();
    }

    private Map<TopicPartition, Long> ends() throws Exception {
        Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
        for (TopicDescription topic : topics())
            for (TopicPartitionInfo partition : topic.partitions()) specs.put(new TopicPartition(topic.name(), partition.partition()), OffsetSpec.latest());
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(specs).all().get().forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** Stops the producer, waits until all records are copied and read, and closes the clients. */
    private void finish() throws Exception {
        isProducing = false;
        producing.join(200_000);
        long deadline = System.currentTimeMillis() + LIMIT_MS;
        while (hasCopiers && readCount() < acknowledged.get() && System.currentTimeMillis() < deadline) sleep(100);
        if (hasCopiers && readCount() < acknowledged.get()) logState();
        isRunning = false;
        for (Thread thread : threads) thread.join(TimeUnit.SECONDS.toMillis(30));
        settle();
    }

    /** Logs the state of transactions, producers, offsets and group members, to find out why records were not read. */
    private void logState() {
        try {
            admin.describeTransactions(List.of("copier-0", "copier-1")).all().get().forEach((id, transaction) -> log(id + " " + transaction));
            List<TopicPartition> copies = IntStream.range(0, PARTITIONS).mapToObj(partition -> new TopicPartition("copies", partition)).toList();
            admin.describeProducers(copies).all().get().forEach((partition, state) -> log(partition + " " + state.activeProducers()));
            for (String group : List.of("copiers", "readers"))
                log(group + " " + admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
            admin.describeConsumerGroups(List.of("readers")).all().get().values().forEach(group -> group.members().forEach(member ->
                log(member.consumerId() + " is assigned " + member.assignment().topicPartitions() + ", target " + member.targetAssignment())));
            log("ends " + ends());
        } catch (Exception failure) {
            log("cannot describe the state: " + failure);
        }
    }

    private void verify() {
        check("the idempotent producer writes every record", failed.get() == 0, failed + " of " + (failed.get() + acknowledged.get()) + " failed");
        long found = verifyTopic("events");
        if (withoutOffset == 0) check("every record has the offset that was acknowledged", found == positionHashes, "at least one has another offset");
        if (!hasCopiers) return;
        verifyTopic("copies");
        check("the group with the consumer protocol reads every copy", readCount() == acknowledged.get(), readCount() + " of " + acknowledged);
    }

    /** Checks that the committed records of each key are 0, 1, 2 and so on, up to the last one. Returns the sum of their position hashes. */
    private long verifyTopic(String topic) {
        int[] expected = new int[KEYS];
        long sum = 0;
        int count = 0;
        int wrong = 0;
        String example = "";
        Map<String, Object> configs = configs(Map.of("isolation.level", "read_committed", "check.crcs", true));
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = IntStream.range(0, PARTITIONS).mapToObj(partition -> new TopicPartition(topic, partition)).toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(500))) {
                    int key = Integer.parseInt(record.key());
                    int number = Integer.parseInt(record.value());
                    if (number != expected[key] && wrong++ == 0)
                        example = topic + "-" + record.partition() + " offset " + record.offset() + ": key " + key + " has " + number + " instead of " + expected[key];
                    expected[key] = number + 1;
                    count++;
                    sum += positionHash(record.partition(), record.offset(), key, number);
                }
            }
        }
        check(topic + " contains every acknowledged record once, in order by key", wrong == 0 && count == acknowledged.get(),
            count + " of " + acknowledged + "; " + wrong + " out of order: " + example);
        return sum;
    }

    private static void check(String what, boolean isTrue, String why) {
        System.out.println(isTrue ? "ok " + what : "FAIL " + what + ": " + why);
    }

    private static void log(String line) {
        System.out.println("log " + Thread.currentThread().getName() + ": " + line.replace('\n', ' '));
    }

    private static void sleep(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException interrupted) {
            throw new KafkaException(interrupted);
        }
    }
}
