import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Makes the calls that applications make most, one after another, and prints "p50 MS p99 MS".
 * Arguments: bootstrap servers, "transaction", "commit" or "send", a topic with three partitions, the number of calls, and the
 * least time between the starts of two calls in ms.
 */
public final class SmallCalls {
    private static final int PARTITIONS = 3;
    private static final byte[] VALUE = new byte[256];

    public static void main(String[] args) throws Exception {
        Pace pace = new Pace(Integer.parseInt(args[3]), Integer.parseInt(args[4]));
        switch (args[1]) {
            case "transaction" -> transactions(args[0], args[2], pace);
            case "commit" -> commits(args[0], args[2], pace);
            default -> sends(args[0], args[2], pace);
        }
    }

    private record Pace(int count, int intervalMs) {}

    private interface Call {
        void make(int number) throws Exception;
    }

    /** Each call waits until all replicas have its record. */
    private static void sends(String addresses, String topic, Pace pace) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", addresses, "acks", "all", "linger.ms", 0);
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            measure(pace, call -> producer.send(new ProducerRecord<>(topic, call % PARTITIONS, null, VALUE)).get());
        }
    }

    /** Each transaction has one record for each partition. */
    private static void transactions(String addresses, String topic, Pace pace) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", addresses, "transactional.id", topic);
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            measure(pace, call -> {
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) producer.send(new ProducerRecord<>(topic, partition, null, VALUE));
                producer.commitTransaction();
            });
        }
    }

    private static void commits(String addresses, String topic, Pace pace) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", addresses, "group.id", topic, "enable.auto.commit", false);
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            measure(pace, call -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(call))));
        }
    }

    private static void measure(Pace pace, Call call) throws Exception {
        int count = pace.count();
        double[] ms = new double[count];
        for (int i = 0; i < count; i++) {
            long start = System.nanoTime();
            call.make(i);
            ms[i] = (System.nanoTime() - start) / 1e6;
            LockSupport.parkNanos(start + pace.intervalMs() * 1_000_000L - System.nanoTime());
        }
        Arrays.sort(ms);
        System.out.printf(Locale.ROOT, "p50 %.3f p99 %.3f%n", ms[count / 2], ms[count * 99 / 100]);
    }
}
