package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
class KitchenTest {
    @Test
    void theKitchenMakesWhatIsOrdered(@Autowired KafkaTemplate<String, String> orders, @Autowired Kitchen kitchen)
            throws Exception {
        orders.send("orders", "coffee").get();
        assertEquals("coffee", kitchen.made.poll(1, TimeUnit.MINUTES));
    }
}
