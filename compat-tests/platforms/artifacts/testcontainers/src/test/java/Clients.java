import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringSerializer;

final class Clients {
    private Clients() {}

    static RecordMetadata send(String servers, String topic, Map<String, Object> more) throws Exception {
        Map<String, Object> configs = new HashMap<>(more);
        configs.put("bootstrap.servers", servers);
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, "tea")).get();
        }
    }

    /** Kafka 4 refuses small segments. */
    static boolean isKafka4(String servers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            NewTopic small = new NewTopic("prices", 1, (short) 1).configs(Map.of("segment.bytes", "4096"));
            admin.createTopics(List.of(small)).all().get();
            return false;
        } catch (ExecutionException error) {
            if (error.getCause() instanceof InvalidConfigurationException) {
                return true;
            }
            throw error;
        }
    }
}
