import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.testcontainers.kafka.KafkaContainer;
import ottla.Ottla;

@SpringJUnitConfig
class ContainerTest {
    static final KafkaContainer KAFKA = new KafkaContainer("apache/kafka:3.9.0");

    @Configuration
    static class Empty {}

    @DynamicPropertySource
    static void kafka(DynamicPropertyRegistry properties) {
        KAFKA.start();
        properties.add("spring.kafka.bootstrap-servers", KAFKA::getBootstrapServers);
    }

    @Test
    void theBeanIsTheBrokerThatTheContextNames(@Autowired Ottla ottla) {
        assertEquals(KAFKA.getBootstrapServers(), ottla.bootstrapServers());
        ottla.produce("orders", "tea");
        assertEquals(1, ottla.records("orders").size());
    }

    /** The end of the run must not miss this broker. */
    @AfterAll
    static void stop() {
        KAFKA.stop();
    }
}
