package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaTemplate;
import ottla.Ottla;

/** For a project that had a bean of Testcontainers' KafkaContainer. */
@SpringBootTest
class ServiceConnectionTest {
    @TestConfiguration
    static class Services {
        @Bean
        @ServiceConnection
        Ottla kafka() {
            return Ottla.builder().topics("orders").start();
        }
    }

    @Autowired
    Ottla broker;

    @Autowired
    KafkaTemplate<String, String> orders;

    @Autowired
    Kitchen kitchen;

    @Test
    void theKitchenMakesWhatIsOrdered() throws Exception {
        broker.waitForGroup("kitchen");
        orders.send("orders", "tea").get();
        broker.waitForZeroLag("kitchen");
        assertEquals(List.of("tea"), kitchen.made());
    }
}
