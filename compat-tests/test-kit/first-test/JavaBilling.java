import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies `orders` to `bills`. Arguments: bootstrap servers, group protocol. All else has its default. */
public class JavaBilling {
    public static void main(String[] args) throws Exception {
        Map<String, Object> ofProducer = Map.of("bootstrap.servers", args[0]);
        Map<String, Object> ofConsumer =
                Map.of("bootstrap.servers", args[0], "group.id", "billing", "group.protocol", args[1]);
        var producer = new KafkaProducer<>(ofProducer, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(ofConsumer, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        while (true) {
            for (var order : consumer.poll(Duration.ofSeconds(1))) {
                producer.send(new ProducerRecord<>("bills", order.value())).get();
            }
        }
    }
}
