package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import ottla.Ottla;
import ottla.Wait;
import ottla.spring.EmbeddedKafka;

@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@EmbeddedKafka(topics = "orders")
class KitchenTest {
    @Autowired
    Ottla broker;

    @Autowired
    KafkaTemplate<String, String> orders;

    @Autowired
    Kitchen kitchen;

    @Test
    void theKitchenMakesWhatIsOrdered() throws Exception {
        orders.send("orders", "coffee").get();
        broker.waitForZeroLag("kitchen", Wait.timeout(Duration.ofSeconds(20)));
        assertEquals(List.of("coffee"), kitchen.made());
    }
}
