package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.context.EmbeddedKafka;
import ottla.Ottla;

@SpringBootTest
@EmbeddedKafka(topics = "orders")
class WaitingTest {
    @Autowired
    Ottla broker;

    @Autowired
    KafkaTemplate<String, String> orders;

    @Autowired
    Kitchen kitchen;

    @Test
    void theKitchenMakesWhatIsOrdered() throws Exception {
        broker.waitForGroup("kitchen");
        orders.send("orders", "coffee").get();
        broker.waitForZeroLag("kitchen");
        assertEquals(List.of("coffee"), kitchen.made());
    }
}
