import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.Ottla;

@SpringJUnitConfig
@EmbeddedKafka(topics = "orders", partitions = 3, controlledShutdown = true)
class WithContextTest {
    @Configuration
    static class Empty {}

    @Autowired
    EmbeddedKafkaBroker broker;

    @Test
    void theContextHasTheAddresses(@Value("${spring.embedded.kafka.brokers}") String addresses) {
        assertEquals(broker.getBrokersAsString(), addresses);
    }

    @Test
    void theContextLacksTheAddressOfASurroundingRun(@Value("${kafka.bootstrap-servers:none}") String address) {
        assertEquals("none", address);
    }

    @Test
    void kafkaTestUtilsReadsWhatWasWritten() throws Exception {
        try (var producer = new KafkaProducer<Integer, String>(KafkaTestUtils.producerProps(broker));
                var consumer = new KafkaConsumer<Integer, String>(KafkaTestUtils.consumerProps("g", "false", broker))) {
            broker.consumeFromAllEmbeddedTopics(consumer);
            producer.send(new ProducerRecord<>("orders", "tea")).get();
            assertEquals("tea", KafkaTestUtils.getSingleRecord(consumer, "orders").value());
            assertEquals(3, consumer.assignment().size());
        }
    }

    @Test
    @DisabledIfSystemProperty(named = "ottla.switch", matches = "off")
    void theContextHasTheBeanOfItsBroker(@Autowired Ottla ottla) {
        assertEquals(broker.getBrokersAsString().replaceAll(".*:", ""), ottla.bootstrapServers().replaceAll(".*:", ""));
        ottla.waitForTopic("orders");
    }

    /** The check of this project expects the finding. */
    @Test
    void writesWithUnsafeAcks() throws Exception {
        var settings = KafkaTestUtils.producerProps(broker);
        settings.put("acks", "1");
        try (var producer = new KafkaProducer<Integer, String>(settings)) {
            assertEquals(0, producer.send(new ProducerRecord<>("bills", "paid")).get().offset());
        }
    }

    @Test
    void apacheKafkaRunsOnlyIfTheSwitchIsOff() {
        boolean runs = Thread.getAllStackTraces().keySet().stream().anyMatch(it -> it.getName().contains("data-plane"));
        assertEquals("off".equals(System.getProperty("ottla.switch")), runs);
    }
}
