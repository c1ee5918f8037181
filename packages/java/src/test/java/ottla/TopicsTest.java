package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;

class TopicsTest {
    @Test
    void aBrokerStartsWithTopicsAndAdvisesThem() throws Exception {
        try (Ottla ottla = Ottla.builder().topics("orders").topics(Topic.named("bills").partitions(3)).start()) {
            ottla.reset();
            try (Admin admin = Admin.create(ottla.clientProperties())) {
                var topics = admin.describeTopics(List.of("orders", "bills")).allTopicNames().get();
                assertEquals(1, topics.get("orders").partitions().size());
                assertEquals(3, topics.get("bills").partitions().size());
            }
            AssertionError error = assertThrows(AssertionError.class,
                    () -> ottla.waitForRecords("payments", TestRecord.any(), Wait.timeout(Duration.ZERO)));
            assertTrue(error.getMessage().contains("Ottla.builder().topics(\"payments\")"), error.getMessage());
        }
    }
}
