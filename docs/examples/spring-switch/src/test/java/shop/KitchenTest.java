package shop;

import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** Nothing here names Ottla. */
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@EmbeddedKafka(topics = "orders")
class KitchenTest {
    @Autowired
    KafkaTemplate<String, String> orders;

    @Autowired
    Kitchen kitchen;

    @Test
    void theKitchenMakesWhatIsOrdered() throws Exception {
        orders.send("orders", "coffee").get();
        await().until(() -> kitchen.made().equals(List.of("coffee")));
    }
}
