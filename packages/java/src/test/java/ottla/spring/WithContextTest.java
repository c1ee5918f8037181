package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.Ottla;

@SpringJUnitConfig
@DirtiesContext
@TestPropertySource(properties = {"shop.topic=orders", "shop.retention=7000"})
@EmbeddedKafka(
        topics = "${shop.topic}",
        brokerPropertiesLocation = "classpath:broker.properties",
        brokerProperties = {"listeners=PLAINTEXT://localhost:0", "port=0", "log.dir=unused", "message.max.bytes=5000"})
class WithContextTest {
    @Test
    void theContextHasTheBrokerWithItsPlaceholders(
            @Autowired EmbeddedKafkaBroker broker,
            @Autowired Ottla ottla,
            @Value("${spring.kafka.bootstrap-servers}") String servers)
            throws Exception {
        assertNull(EmbeddedKafkaCondition.getBroker());
        assertEquals(ottla.bootstrapServers(), servers);
        assertEquals(Set.of("orders"), broker.getTopics());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            var configs = admin.describeConfigs(Set.of(topic)).all().get().get(topic);
            assertEquals("7000", configs.get("retention.ms").value());
            assertEquals("5000", configs.get("max.message.bytes").value());
        }
    }
}
