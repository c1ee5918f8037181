import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The applications of pairs.ts with the Java client. worker.ts describes the input and the output. */
public class Applications {
    private static final int LAST = 11;
    /** Applications with a buffer write it after this many orders. */
    private static final int BULK = 4;

    private final String name;
    private final boolean hasMistake;
    private final String servers;
    private final String protocol;
    private final TopicPartition orders;
    private final List<Integer> database = new ArrayList<>();
    private final List<Integer> buffer = new ArrayList<>();
    private KafkaConsumer<String, String> consumer;

    private Applications(String[] words) {
        name = words[0];
        hasMistake = words[2].equals("mistake");
        servers = words[3];
        protocol = words[4];
        orders = new TopicPartition(name + "-orders", 0);
    }

    public static void main(String[] args) {
        new BufferedReader(new InputStreamReader(System.in)).lines()
            .map(line -> line.split(" "))
            .forEach(words -> new Thread(() -> new Applications(words).run(words[1])).start());
        Runtime.getRuntime().halt(0);
    }

    private void run(String application) {
        try {
            switch (application) {
                case "archive" -> archive();
                case "billing" -> billing();
                case "checkout" -> checkout();
                case "report" -> report();
                case "export" -> export();
                case "copy" -> copy();
                default -> throw new IllegalArgumentException(application);
            }
            System.out.println(name + " ended " + database.toString().replaceAll("[^\\d,]", ""));
        } catch (Exception error) {
            System.out.println(name + " failed " + error + " " + error.getCause());
        }
    }

    /** Writes orders in bulk. The mistake: it commits orders that are only in the buffer. */
    private void archive() {
        consume(() -> database.contains(LAST), buffer::clear, order -> {
            if (hasMistake && !commit(order + 1)) return;
            buffer.add(order);
            if (order % BULK < BULK - 1) return;
            writeBuffer();
            if (!hasMistake) commit(order + 1);
        });
    }

    /** Bills each order. The mistake: it does not look whether it has billed the order before. */
    private void billing() {
        consume(() -> database.contains(LAST), () -> {}, order -> {
            if (hasMistake || !database.contains(order)) database.add(order);
            commit(order + 1);
        });
    }

    /** Sends a receipt for each order. The mistake: the producer is not idempotent. */
    private void checkout() throws Exception {
        try (var producer = producer(Map.of("enable.idempotence", !hasMistake))) {
            for (int order = 0; order <= LAST; order++) producer.send(record("receipts", order)).get();
        }
    }

    /** Writes new orders in bulk, and commits what it has written. The mistake: its buffer outlasts a revocation. */
    private void report() {
        consume(() -> database.contains(LAST), hasMistake ? () -> {} : buffer::clear, order -> {
            if (!database.contains(order)) buffer.add(order);
            if (order % BULK == BULK - 1) writeBuffer();
            commit(buffer.isEmpty() ? order + 1 : buffer.get(0));
        });
    }

    /** Short processes send a receipt and an audit record for each order. The mistake: they wait only for the latter. */
    private void export() throws Exception {
        for (int first = 0; first <= LAST; first += BULK) {
            // On a loaded machine, the default backoff is over before the next order, and the exit would lose nothing.
            var producer = producer(Map.of("retry.backoff.ms", 1000));
            for (int order = first; order < first + BULK; order++) {
                var sent = producer.send(record("receipts", order));
                if (!hasMistake) sent.get();
                producer.send(record("audit", order)).get();
            }
            // As the exit of a process does.
            producer.close(Duration.ZERO);
        }
    }

    /** Copies each order in a transaction. The mistake: it commits the offset after the transaction. */
    private void copy() {
        try (var producer = producer(Map.of("transactional.id", name))) {
            producer.initTransactions();
            List<Integer> copied = new ArrayList<>();
            consume(() -> copied.contains(LAST), () -> {}, order -> {
                producer.beginTransaction();
                try {
                    producer.send(record("receipts", order));
                    if (!hasMistake) producer.sendOffsetsToTransaction(offsets(order + 1), consumer.groupMetadata());
                    else producer.flush();
                    producer.commitTransaction();
                } catch (KafkaException error) {
                    producer.abortTransaction();
                    if (consumer.assignment().contains(orders)) consumer.seek(orders, order);
                    LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
                    return;
                }
                copied.add(order);
                if (hasMistake) commit(order + 1);
            });
        }
    }

    private void writeBuffer() {
        database.addAll(buffer);
        buffer.clear();
    }

    private void consume(BooleanSupplier isDone, Runnable onRevoked, IntConsumer onOrder) {
        Map<String, Object> config = config(Map.of(
            "group.id", name,
            "group.protocol", protocol,
            "auto.offset.reset", "earliest",
            "enable.auto.commit", false,
            "max.poll.records", 1));
        try (var opened = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer = opened;
            consumer.subscribe(List.of(orders.topic()), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    onRevoked.run();
                }

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
            });
            while (!isDone.getAsBoolean()) {
                for (var order : consumer.poll(Duration.ofSeconds(1))) onOrder.accept((int) order.offset());
            }
        }
    }

    /** Returns false if the group is rebalancing. */
    private boolean commit(int offset) {
        try {
            consumer.commitSync(offsets(offset));
            return true;
        } catch (CommitFailedException | RebalanceInProgressException error) {
            return false;
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(int offset) {
        return Map.of(orders, new OffsetAndMetadata(offset));
    }

    private ProducerRecord<String, String> record(String topic, int order) {
        return new ProducerRecord<>(name + "-" + topic, String.valueOf(order));
    }

    private KafkaProducer<String, String> producer(Map<String, Object> own) {
        return new KafkaProducer<>(config(own), new StringSerializer(), new StringSerializer());
    }

    private Map<String, Object> config(Map<String, Object> own) {
        // Without the reporter for JMX, a client starts in a fraction of the time.
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", servers, "client.id", name, "metric.reporters", ""));
        config.putAll(own);
        return config;
    }
}
