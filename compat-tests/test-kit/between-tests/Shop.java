import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies `orders` to `receipts` until it is killed. main.ts describes the arguments. */
public class Shop {
    public static void main(String[] args) throws Exception {
        boolean hasTransactions = args[2].equals("transactions");
        Map<String, Object> ofProducer = new HashMap<>(Map.of("bootstrap.servers", args[0]));
        if (hasTransactions) ofProducer.put("transactional.id", "shop");
        Map<String, Object> ofConsumer = Map.of(
            "bootstrap.servers", args[0],
            "group.id", "shop",
            "group.protocol", args[1],
            "auto.offset.reset", "none",
            "enable.auto.commit", !hasTransactions,
            "auto.commit.interval.ms", 100,
            "fetch.max.wait.ms", 100);
        var producer = new KafkaProducer<>(ofProducer, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(ofConsumer, new StringDeserializer(), new StringDeserializer());
        if (hasTransactions) producer.initTransactions();
        consumer.subscribe(List.of("orders"));
        while (true) {
            var orders = consumer.poll(Duration.ofMillis(100));
            if (orders.isEmpty()) continue;
            if (hasTransactions) producer.beginTransaction();
            for (var order : orders) producer.send(new ProducerRecord<>("receipts", order.value())).get();
            if (!hasTransactions) continue;
            producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
            producer.commitTransaction();
        }
    }
}
