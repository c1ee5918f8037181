package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import ottla.Ottla;
import ottla.OttlaExtension;

@ExtendWith(OttlaExtension.class)
class KitchenTest {
    static void runKitchen(String servers, List<String> cooked, AtomicBoolean stopped) {
        Map<String, Object> configs = Map.of("bootstrap.servers", servers, "group.id", "kitchen");
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            while (!stopped.get()) consumer.poll(Duration.ofMillis(100)).forEach(it -> cooked.add(it.value()));
        }
    }

    @Test
    void theKitchenCooksEachOrder(Ottla broker) {
        broker.createTopics("orders");
        var cooked = new ArrayList<String>();
        var stopped = new AtomicBoolean();
        var kitchen = CompletableFuture.runAsync(() -> runKitchen(broker.bootstrapServers(), cooked, stopped));
        try {
            broker.waitForGroup("kitchen");
            broker.produce("orders", "coffee", "tea");
            broker.waitForZeroLag("kitchen");
        } finally {
            stopped.set(true);
            kitchen.join();
        }

        assertEquals(List.of("coffee", "tea"), cooked);
    }
}
