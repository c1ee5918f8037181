import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Clients of one turn, in which one broker uses the data folder. Prints all data that clients can see, writes more data of every
 * kind, and prints all data again. A line "written" separates both outputs. Arguments: bootstrap server, number of the turn.
 */
public final class Turn {
    private static final String[] CODECS = {"none", "gzip", "snappy", "lz4", "zstd"};
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final String server;
    private final int turn;
    private final Admin admin;

    private Turn(String server, int turn) {
        this.server = server;
        this.turn = turn;
        this.admin = Admin.create(Map.of("bootstrap.servers", server));
    }

    public static void main(String[] args) throws Exception {
        Turn turn = new Turn(args[0], Integer.parseInt(args[1]));
        turn.printAll();
        turn.write();
        System.out.println("written");
        turn.printAll();
        turn.admin.close();
    }

    private static void print(Object... words) {
        System.out.println(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")));
    }

    private void printAll() throws Exception {
        var names = new TreeSet<>(admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get());
        // Each broker creates these internal topics on first use.
        names.removeIf(name -> name.startsWith("__"));
        for (var topic : new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values()) {
            print("topic", topic.name(), topic.topicId(), topic.partitions().size());
            for (var each : topic.partitions())
                print("partition", topic.name(), each.partition(), each.leader().id(), each.replicas().size(), each.isr().size());
            printConfigs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
        }
        printConfigs(new ConfigResource(ConfigResource.Type.BROKER, ""), ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        List<TopicPartition> partitions = partitionsOf(names);
        for (String isolation : List.of("read_uncommitted", "read_committed")) printRecords(isolation, partitions);
        for (var spec : new TreeMap<>(Map.of("earliest", OffsetSpec.earliest(), "latest", OffsetSpec.latest(), "max", OffsetSpec.maxTimestamp())).entrySet()) {
            for (TopicPartition each : partitions) {
                var found = admin.listOffsets(Map.of(each, spec.getValue())).partitionResult(each).get();
                print(spec.getKey(), each, found.offset(), found.timestamp());
            }
        }
        admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().forEach((entity, quotas) -> print("quota", entity, quotas));
        admin.describeUserScramCredentials().all().get().forEach((user, it) -> print("scram", user, it.credentialInfos()));
        for (var group : new TreeSet<>(admin.listGroups().all().get().stream().filter(it -> it.type().orElse(GroupType.CLASSIC) == GroupType.CLASSIC).map(it -> it.groupId()).toList())) {
            var offsets = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
            offsets.entrySet().stream().sorted((a, b) -> a.getKey().toString().compareTo(b.getKey().toString()))
                .forEach(it -> print("committed", group, it.getKey(), it.getValue()));
        }
    }

    private void printConfigs(ConfigResource resource, ConfigEntry.ConfigSource source) throws Exception {
        admin.describeConfigs(Set.of(resource)).all().get().get(resource).entries().stream()
            .filter(it -> it.source() == source).map(it -> it.name() + "=" + it.value()).sorted()
            .forEach(it -> print("config", resource.name(), it));
    }

    private List<TopicPartition> partitionsOf(Collection<String> names) throws Exception {
        List<TopicPartition> partitions = new ArrayList<>();
        for (var topic : new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values())
            topic.partitions().forEach(it -> partitions.add(new TopicPartition(topic.name(), it.partition())));
        return partitions;
    }

    private void printRecords(String isolation, List<TopicPartition> partitions) {
        try (var consumer = consumer(Map.of("isolation.level", isolation))) {
            for (TopicPartition partition : partitions) {
                consumer.assign(List.of(partition));
                consumer.seekToBeginning(List.of(partition));
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                while (consumer.position(partition) < end)
                    for (var it : consumer.poll(Duration.ofMillis(200))) print(isolation, it.topic(), it.partition(), it.offset(), it.leaderEpoch().orElse(-1), it.timestampType(), it.timestamp(), it.key(), it.value(), headers(it));
            }
        }
    }

    private static String headers(ConsumerRecord<String, String> record) {
        StringBuilder text = new StringBuilder();
        for (Header it : record.headers()) text.append(it.key()).append('=').append(new String(it.value(), StandardCharsets.UTF_8)).append(';');
        return text.toString();
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(more);
        configs.put("bootstrap.servers", server);
        configs.put("enable.auto.commit", false);
        configs.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
    }

    private void write() throws Exception {
        if (turn == 1) {
            create("shared", Map.of("retention.ms", "-1", "segment.bytes", "1048576"));
            create("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
            create("compacted", Map.of("cleanup.policy", "compact"));
        } else {
            admin.createPartitions(Map.of("shared", NewPartitions.increaseTo(2 + turn))).all().get();
        }
        create("turn-" + turn, Map.of("max.message.bytes", String.valueOf(2_000_000 + turn)));
        if (turn > 2) admin.deleteTopics(List.of("turn-" + (turn - 2))).all().get();
        set(new ConfigResource(ConfigResource.Type.TOPIC, "shared"), "retention.bytes", String.valueOf(1_000_000_000L + turn));
        set(new ConfigResource(ConfigResource.Type.BROKER, ""), "log.cleaner.backoff.ms", String.valueOf(15_000 + turn));
        var quota = new ClientQuotaAlteration.Op("producer_byte_rate", 1_000_000.0 + turn);
        admin.alterClientQuotas(Set.of(new ClientQuotaAlteration(new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice")), Set.of(quota)))).all().get();
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096 + turn);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", credential, "a password"))).all().get();
        for (String codec : CODECS) produce(codec);
        transactions();
        commit();
        if (turn > 1) admin.deleteRecords(Map.of(new TopicPartition("shared", 0), RecordsToDelete.beforeOffset(10L * turn))).all().get();
    }

    private void create(String topic, Map<String, String> configs) throws Exception {
        Topics.create(admin, new NewTopic(topic, 3, (short) 1).configs(configs));
    }

    private void set(ConfigResource resource, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)))).all().get();
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(more);
        configs.put("bootstrap.servers", server);
        configs.put("linger.ms", 20);
        return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    }

    private void produce(String codec) throws Exception {
        // The timestamps are not in order. All are recent enough for the default retention time.
        long base = System.currentTimeMillis() - 3_600_000;
        try (var producer = producer(Map.of("compression.type", codec))) {
            for (int i = 0; i < 300; i++) {
                String topic = List.of("shared", "stamped", "compacted", "turn-" + turn).get(i % 4);
                String value = i % 7 == 0 ? null : "turn " + turn + " " + codec + " " + "x".repeat(i);
                var record = new ProducerRecord<>(topic, i / 4 % 3, base + i * 37 % 300, "key " + i % 40, value);
                if (i % 5 == 0) record.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
                producer.send(record);
            }
            producer.flush();
        }
    }

    private void transactions() {
        try (var producer = producer(Map.of("transactional.id", "mover"))) {
            producer.initTransactions();
            for (int i = 0; i < 6; i++) {
                producer.beginTransaction();
                for (int j = 0; j < 20; j++) producer.send(new ProducerRecord<>("shared", j % 3, "t" + j, "turn " + turn + " transaction " + i));
                producer.flush();
                if (i % 2 == 0) producer.commitTransaction();
                else producer.abortTransaction();
            }
        }
    }

    /** Commits offsets in a group of this turn, and in one that continues over all turns. */
    private void commit() {
        for (String group : List.of("group-" + turn, "lasting")) {
            try (var consumer = consumer(Map.of("group.id", group, "max.poll.records", 50))) {
                consumer.subscribe(List.of("shared"));
                int read = 0;
                for (long end = System.nanoTime() + LIMIT.toNanos(); read < 60 && System.nanoTime() < end;) read += consumer.poll(Duration.ofMillis(200)).count();
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                for (TopicPartition each : consumer.assignment()) offsets.put(each, new OffsetAndMetadata(consumer.position(each), "turn " + turn));
                consumer.commitSync(offsets);
            }
        }
    }
}
