package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class TurbulenceTest {
    /** Returns the number of stored records. */
    private static int sendThree(Ottla ottla) throws Exception {
        Map<String, Object> config = ottla.clientProperties();
        config.putAll(Map.of("client.id", "shop", "enable.idempotence", false));
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (String value : List.of("coffee", "tea", "cake")) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }
        return ottla.records("orders").size();
    }

    @Test
    void turbulenceDoublesARecordAndSoDoItsRules() throws Exception {
        try (Ottla ottla = Ottla.builder().turbulence(9).start()) {
            assertEquals(4, sendThree(ottla));
            Turbulence done = ottla.stopTurbulence();
            assertEquals(9, done.seed());
            ottla.clear();
            assertEquals(ottla.startTurbulence(), ottla.stopTurbulence().seed());
            done.faults().forEach(ottla::addFault);
            assertEquals(4, sendThree(ottla));
        }
    }
}
