package shop;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import ottla.Ottla;
import ottla.OttlaExtension;
import ottla.TestRecord;

@ExtendWith(OttlaExtension.class)
class OrdersTest {
    @Test
    void anOrderIsPublished(Ottla broker) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", broker.bootstrapServers());
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "1", "coffee")).get();
        }

        broker.waitForRecords("orders", TestRecord.of("coffee").key("1"));
    }
}
