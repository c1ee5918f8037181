package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import ottla.Ottla;
import ottla.TestRecord;

class EmbeddedBrokerTest {
    private static final String PROTOCOLS = "listener.security.protocol.map";

    /** With a topic `orders` of three partitions. */
    private static Ottla start(Map<String, String> properties, int... ports) {
        EmbeddedBroker broker = new EmbeddedBroker(properties, ports, 3, Duration.ofMinutes(1));
        broker.start(List.of("orders"));
        return broker.ottla();
    }

    private static void assertHasThirdPartition(Ottla ottla) {
        assertEquals(2, ottla.produce("orders", TestRecord.of("tea").partition(2)).get(0).partition());
    }

    @Test
    void aBrokerWithSaslGetsItsTopics() {
        try (Ottla ottla = start(Map.of(
                PROTOCOLS, "EXTERNAL:SASL_PLAINTEXT",
                "num.partitions", "1",
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.external.plain.sasl.jaas.config", "org.apache.kafka.common.security.plain."
                        + "PlainLoginModule required username=\"a\" password=\"b\" user_a=\"b\";"), 0)) {
            assertHasThirdPartition(ottla);
        }
    }

    @Test
    void aClusterWithSpringsListenersGetsItsTopics() {
        Map<String, String> properties = Map.of(
                "listeners", "EXTERNAL://localhost:0,CONTROLLER://localhost:0", "num.partitions", "1", "log.dir", "no");
        try (Ottla ottla = start(properties, 0, 0)) {
            assertHasThirdPartition(ottla);
        }
    }

    @Test
    void aFixedPortAppliesToSpringsListener() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        try (Ottla ottla = start(Map.of(PROTOCOLS, "EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT"), port)) {
            assertEquals("localhost:" + port, ottla.bootstrapServers());
        }
    }
}
