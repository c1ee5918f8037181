package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;

class AttachTest {
    private static final String TOKEN = "a-long-secret-of-the-test";

    @Test
    void anAttachedTestNeedsTheTokenAndLeavesTheBrokerRunning() {
        List<String> flags = List.of(
                "--memory", "--port=0", "--no-metrics", "--no-schema-registry", "--control-token=" + TOKEN);
        BrokerProcess process = BrokerProcess.start(flags, false, Map.of());
        try (Ottla own = new Ottla(process, new Control(process, TOKEN))) {
            assertThrows(OttlaException.class, () -> Ottla.attach(process.controlUrl(), null));
            try (Ottla attached = Ottla.attach(process.controlUrl(), TOKEN)) {
                attached.produce("orders", "coffee");
            }
            assertEquals(1, own.records("orders").size());
        }
    }

    @Test
    void aRecordAfterWaitForGroupReachesAConsumerThatBeginsAtTheEnd() {
        for (String protocol : List.of("classic", "consumer")) {
            try (Ottla ottla = Ottla.start()) {
                ottla.createTopics("orders");
                ottla.addFault(FaultRule.on("ListOffsets").delay(Duration.ofMillis(300)));
                Map<String, Object> config = ottla.clientProperties();
                config.putAll(Map.of("group.id", "kitchen", "group.protocol", protocol));
                CompletableFuture<Integer> received = CompletableFuture.supplyAsync(() -> {
                    StringDeserializer text = new StringDeserializer();
                    try (var consumer = new KafkaConsumer<>(config, text, text)) {
                        consumer.subscribe(List.of("orders"));
                        return consumer.poll(Duration.ofSeconds(60)).count();
                    }
                });
                ottla.waitForGroup("kitchen", Wait.timeout(Duration.ofSeconds(60)));
                ottla.produce("orders", "coffee");
                assertEquals(1, received.join(), protocol);
            }
        }
    }
}
