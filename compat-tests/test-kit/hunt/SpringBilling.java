import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/** A service that writes a bill for each order, with the transactions of Spring Kafka. */
public class SpringBilling {
    public static void main(String[] args) {
        String servers = System.getenv("KAFKA_BROKERS");
        var producers = new DefaultKafkaProducerFactory<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
        producers.setTransactionIdPrefix("billing-");
        var consumers = new DefaultKafkaConsumerFactory<>(
            Map.of("bootstrap.servers", servers, "group.id", "billing", "auto.offset.reset", "earliest",
                "isolation.level", "read_committed"),
            new StringDeserializer(), new StringDeserializer());
        var template = new KafkaTemplate<>(producers);
        var properties = new ContainerProperties("orders");
        properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        properties.setMessageListener(
            (MessageListener<String, String>) order -> template.send("bills", order.key(), "bill for " + order.value()));
        new KafkaMessageListenerContainer<>(consumers, properties).start();
    }
}
