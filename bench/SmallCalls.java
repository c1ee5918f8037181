import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Makes the calls that applications make most, one after another, and prints "p50 MS p99 MS".
 * Arguments: bootstrap servers, "transaction" or "commit", a topic with three partitions, the number of calls.
 */
public final class SmallCalls {
    private static final int PARTITIONS = 3;
    private static final byte[] VALUE = new byte[256];

    public static void main(String[] args) {
        int count = Integer.parseInt(args[3]);
        if (args[1].equals("transaction")) transactions(args[0], args[2], count);
        else commits(args[0], args[2], count);
    }

    /** Each transaction has one record for each partition. */
    private static void transactions(String addresses, String topic, int count) {
        Map<String, Object> configs = Map.of("bootstrap.servers", addresses, "transactional.id", topic);
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            measure(count, call -> {
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) producer.send(new ProducerRecord<>(topic, partition, null, VALUE));
                producer.commitTransaction();
            });
        }
    }

    private static void commits(String addresses, String topic, int count) {
        Map<String, Object> configs = Map.of("bootstrap.servers", addresses, "group.id", topic, "enable.auto.commit", false);
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            measure(count, call -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(call))));
        }
    }

    private static void measure(int count, IntConsumer call) {
        double[] ms = new double[count];
        for (int i = 0; i < count; i++) {
            long start = System.nanoTime();
            call.accept(i);
            ms[i] = (System.nanoTime() - start) / 1e6;
        }
        Arrays.sort(ms);
        System.out.printf(Locale.ROOT, "p50 %.3f p99 %.3f%n", ms[count / 2], ms[count * 99 / 100]);
    }
}
