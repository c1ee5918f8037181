import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/** Copies `orders` to `bills`. Arguments: bootstrap servers, group protocol. All else has its default. */
public class SpringBilling {
    public static void main(String[] args) {
        Map<String, Object> ofProducer = Map.of("bootstrap.servers", args[0]);
        Map<String, Object> ofConsumer =
                Map.of("bootstrap.servers", args[0], "group.id", "billing", "group.protocol", args[1]);
        var template = new KafkaTemplate<>(
                new DefaultKafkaProducerFactory<>(ofProducer, new StringSerializer(), new StringSerializer()));
        var consumers =
                new DefaultKafkaConsumerFactory<>(ofConsumer, new StringDeserializer(), new StringDeserializer());
        var properties = new ContainerProperties("orders");
        properties.setMessageListener(
                (MessageListener<String, String>) order -> template.send("bills", order.value()).join());
        new KafkaMessageListenerContainer<>(consumers, properties).start();
    }
}
