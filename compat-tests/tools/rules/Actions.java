import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/** Arguments: client.properties, and the actions of source.ts. Prints how each has ended, in their order. */
public class Actions {
    /** For actions that end in a timeout on some clusters, and for the others. */
    static final int WAIT_MS = 20_000, LONG_WAIT_MS = 90_000;
    static final Properties COMMON = new Properties();

    public static void main(String[] args) throws Exception {
        try (var file = Files.newBufferedReader(Path.of(args[0]))) {
            COMMON.load(file);
        }
        // With all actions at once, sign-ins time out on a busy machine.
        var threads = Executors.newFixedThreadPool(6);
        var endings = Arrays.stream(args).skip(1).map(action -> threads.submit(() -> ending(action.split(" ")))).toList();
        for (var each : endings) System.out.println("ended " + each.get());
        Runtime.getRuntime().halt(0);
    }

    static String ending(String[] words) {
        try {
            return "ok " + act(words);
        } catch (Exception error) {
            Throwable cause = error;
            while (cause.getCause() != null) cause = cause.getCause();
            return cause.getClass().getSimpleName() + ": " + String.valueOf(cause.getMessage()).replace('\n', ' ');
        }
    }

    static Properties with(Object... pairs) {
        var all = new Properties();
        all.putAll(COMMON);
        for (int at = 0; at < pairs.length; at += 2) all.put(pairs[at], pairs[at + 1].toString());
        return all;
    }

    static KafkaProducer<byte[], byte[]> producer(int waitMs, Object... pairs) {
        var all = with(pairs);
        all.putAll(Map.of("max.block.ms", waitMs, "delivery.timeout.ms", waitMs, "request.timeout.ms", waitMs - 1000));
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    static KafkaConsumer<byte[], byte[]> consumer(Object... pairs) {
        var all = with(pairs);
        all.putAll(Map.of("enable.auto.commit", false, "default.api.timeout.ms", LONG_WAIT_MS));
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    static Object act(String[] words) throws Exception {
        var name = words[1];
        switch (words[0]) {
            case "produce" -> {
                var value = new byte[Integer.parseInt(words[2])];
                new Random(1).nextBytes(value);
                long time = System.currentTimeMillis() + Long.parseLong(words[3]);
                var record = new ProducerRecord<>(name, 0, time, words[4].equals("key") ? new byte[1] : null, value);
                // Without retries, the error is that of the broker instead of a timeout.
                var producer = name.endsWith("missing") ? producer(WAIT_MS) : producer(LONG_WAIT_MS, "retries", 0, "enable.idempotence", false);
                return producer.send(record).get().timestamp() == time ? "with its time" : "with the broker's time";
            }
            case "create" -> {
                var replicas = Optional.of(Short.parseShort(words[2])).filter(count -> count > 0);
                var created = Admin.create(with()).createTopics(List.of(new NewTopic(name, Optional.empty(), replicas)));
                var config = created.config(name).get();
                var names = List.of("retention.ms", "cleanup.policy", "compression.type", "min.insync.replicas");
                return created.numPartitions(name).get() + " " + names.stream().map(each -> config.get(each).value()).toList();
            }
            case "describe" -> {
                var admin = Admin.create(with());
                var resource = name.equals("broker")
                        ? new ConfigResource(ConfigResource.Type.BROKER, admin.describeCluster().nodes().get().iterator().next().idString())
                        : new ConfigResource(ConfigResource.Type.TOPIC, name);
                var entries = admin.describeConfigs(List.of(resource)).all().get().get(resource).entries();
                return String.join("\t", entries.stream().map(each -> each.name() + "=" + each.value()).toList());
            }
            case "delete" -> Admin.create(with()).deleteTopics(List.of(name)).all().get();
            case "join" -> {
                var consumer = words[2].equals("classic")
                        ? consumer("group.id", name, "session.timeout.ms", words[3])
                        : consumer("group.id", name, "group.protocol", words[2]);
                consumer.subscribe(List.of("own.orders"));
                for (int polls = 0; polls < LONG_WAIT_MS / 200 && consumer.assignment().isEmpty(); polls++) consumer.poll(Duration.ofMillis(200));
                return consumer.assignment();
            }
            case "commit" -> consumer("group.id", name)
                    .commitSync(Map.of(new TopicPartition("own.orders", 0), new OffsetAndMetadata(0, "m".repeat(Integer.parseInt(words[2])))));
            case "transact" -> producer(WAIT_MS, "transactional.id", name, "transaction.timeout.ms", words[2]).initTransactions();
            case "sign" -> {
                var module = name.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
                var login = COMMON.getProperty("sasl.jaas.config").replaceFirst("\\w+\\.\\w+LoginModule", module);
                Admin.create(with("sasl.mechanism", name, "sasl.jaas.config", login)).describeCluster().nodes().get();
            }
            default -> throw new IllegalArgumentException(words[0]);
        }
        return "";
    }
}
