package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class LifecycleTest {
    @Test
    void theUrlOfARegistryEndsWithItsBroker() {
        var brokers = List.of(new OttlaKafkaBroker(1, 1), new OttlaKafkaBroker(1, 1));
        brokers.forEach(broker -> broker.schemaRegistry().afterPropertiesSet());
        brokers.forEach(OttlaKafkaBroker::destroy);
        assertNull(System.getProperty("spring.kafka.properties.schema.registry.url"));
    }
}
