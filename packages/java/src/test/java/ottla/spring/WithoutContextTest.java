package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import ottla.Cluster;
import ottla.Ottla;

@EmbeddedKafka(value = 2, topics = "orders", partitions = 3, bootstrapServersProperty = "shop.kafka")
class WithoutContextTest {
    @Test
    void theAttributesApply(EmbeddedKafkaBroker broker, Ottla ottla) {
        assertSame(broker, EmbeddedKafkaCondition.getBroker());
        assertEquals(List.of(0, 1), ottla.cluster().brokers().stream().map(Cluster.Broker::nodeId).toList());
        assertEquals(ottla.bootstrapServers(), System.getProperty("shop.kafka"));
        ottla.produce("orders", "before");
        Map<String, Object> configs = Map.of("bootstrap.servers", broker.getBrokersAsString(), "group.id", "kitchen");
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            broker.consumeFromAnEmbeddedTopic(consumer, true, "orders");
            assertEquals(3, consumer.assignment().size());
            ottla.produce("orders", "after");
            assertEquals("after", consumer.poll(Duration.ofMinutes(1)).iterator().next().value());
        }
    }

    @Test
    void wrongTopicsAndPortsAreRefused(EmbeddedKafkaBroker broker) {
        assertInstanceOf(TopicExistsException.class, broker.addTopicsWithResults("orders").get("orders").getCause());
        assertThrows(IllegalArgumentException.class, () -> broker.addTopics(new NewTopic("bills", 1, (short) 3)));
        assertThrows(IllegalArgumentException.class, () -> new OttlaKafkaBroker(2, 1).kafkaPorts(9092));
    }
}
