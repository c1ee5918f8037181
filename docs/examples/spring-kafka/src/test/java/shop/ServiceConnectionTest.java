package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaTemplate;
import ottla.Ottla;
import ottla.Wait;

/** For a project that had a bean of Testcontainers' KafkaContainer. */
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
class ServiceConnectionTest {
    @TestConfiguration
    static class Services {
        @Bean
        @ServiceConnection
        Ottla kafka() {
            return Ottla.start();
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
        orders.send("orders", "tea").get();
        broker.waitForZeroLag("kitchen", Wait.timeout(Duration.ofSeconds(20)));
        assertEquals(List.of("tea"), kitchen.made());
    }
}
