package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OttlaExtension.class)
class FindingsTest {
    private static void write(Ottla ottla, String acks) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", ottla.bootstrapServers(), "client.id", "shop", "acks", acks);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "coffee"));
        }
    }

    @Test
    void aFindingFailsATestUnlessItIsAllowed(Ottla ottla) {
        write(ottla, "all");
        ottla.assertNoFindings();
        write(ottla, "1");
        Finding finding = ottla.findings().get(0);
        assertEquals(
                List.of("unsafe-acks", "shop", "orders", "Produce"),
                List.of(finding.kind(), finding.clientId(), finding.topic(), finding.requests().get(0).api()));
        assertTrue(assertThrows(AssertionError.class, ottla::assertNoFindings).getMessage().contains("acks=all"));
        ottla.assertNoFindings("unsafe-acks");
    }
}
