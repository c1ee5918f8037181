package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.kafka.KafkaConnectionDetails;
import org.springframework.core.env.Environment;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.aot.DisabledInAotMode;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.Launch;
import ottla.Ottla;
import ottla.OttlaException;
import ottla.TestRecord;

class LikeSpringTest {
    private static final String SERVERS = "spring.kafka.bootstrap-servers";

    static class OfGlobalBroker {
        @Test
        void runs() {
            assertEquals(Set.of("orders", "bills"), GlobalBroker.get().getTopics());
            assertEquals(GlobalBroker.get().getBrokersAsString(), System.getProperty(SERVERS));
        }
    }

    @EmbeddedKafka(topics = "orders")
    static class Outer {
        @Nested
        @EmbeddedKafka(topics = "bills")
        class Inner {
            @Test
            void runs(EmbeddedKafkaBroker broker) {
                assertEquals(Set.of("bills"), broker.getTopics());
            }
        }
    }

    @SpringJUnitConfig
    @DirtiesContext
    @EmbeddedKafka(schemaRegistry = true, serviceConnection = true)
    static class WithRegistry {
        @Test
        void runs(@Autowired Ottla ottla, @Autowired Environment values, @Autowired KafkaConnectionDetails details) {
            System.setProperty(SERVERS, "of a later context");
            assertEquals(ottla.bootstrapServers(), values.getProperty(SERVERS));
            assertEquals(ottla.schemaRegistryUrl(), values.getProperty("spring.kafka.properties.schema.registry.url"));
            assertEquals(ottla.addresses(), details.getConsumer().getBootstrapServers());
        }
    }

    @SpringJUnitConfig
    @EmbeddedKafka(topics = "orders", brokerProperties = "listeners=PLAINTEXT://localhost:${fixed.port}")
    static class OnFixedPort {
        @Test
        void runs(@Autowired Ottla ottla) {
            assertEquals("localhost:" + System.getProperty("fixed.port"), ottla.bootstrapServers());
            ottla.waitForTopic("orders");
        }
    }

    @SpringJUnitConfig
    @DirtiesContext
    @EmbeddedKafka(topics = "bills", brokerProperties = "listeners=PLAINTEXT://localhost:${fixed.port}")
    static class OnSamePort {
        @Test
        void misreads(@Autowired Ottla ottla) {
            assertEquals("localhost:" + System.getProperty("fixed.port"), ottla.bootstrapServers());
            misread(ottla);
        }
    }

    @SpringJUnitConfig
    @DirtiesContext
    @EmbeddedKafka(brokerProperties = "listeners=PLAINTEXT://localhost:${held.port}")
    static class HoldingPort {
        @Test
        void runs(@Autowired Ottla ottla) {
            Launch other = CompletableFuture.supplyAsync(() -> Launch.of(Map.of(), WantingPort.class)).join();
            ottla.produce("orders", "tea");
            assertTrue(other.failures().get(0).getCause().getMessage().contains("HoldingPort still runs"));
        }

        @Nested
        @TestPropertySource(properties = "own.context=true")
        class Inner {
            @Test
            void takesThePort() {}
        }
    }

    @SpringJUnitConfig
    @EmbeddedKafka(topics = "bills", brokerProperties = "listeners=PLAINTEXT://localhost:${held.port}")
    static class WantingPort {
        @Test
        void runs() {}
    }

    static class MisreadingGlobalBroker {
        @Test
        void misreads() {
            misread(GlobalBroker.get().ottla());
        }
    }

    static void misread(Ottla ottla) {
        ottla.produce("bills", "\"tea\"");
        ottla.records("bills", TestRecord.of("tea"));
    }

    private static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0)) {
            return probe.getLocalPort();
        }
    }

    @Test
    void aContextTakesItsPortFromACachedOneWhichStartsAgainLater() throws IOException {
        System.setProperty("fixed.port", String.valueOf(freePort()));
        assertEquals(new Launch(1, List.of()), Launch.of(Map.of(), OnFixedPort.class));
        assertTrue(Launch.of(Map.of(), OnSamePort.class).failures().get(0).getMessage().contains("read of bills"));
        assertEquals(new Launch(1, List.of()), Launch.of(Map.of(), OnFixedPort.class));
    }

    @Test
    void aParallelClassCannotTakeThePortOfARunningOne() throws IOException {
        System.setProperty("held.port", String.valueOf(freePort()));
        assertEquals(new Launch(2, List.of()), Launch.of(Map.of(), HoldingPort.class));
    }

    @Test
    void aWrongReadOfTheGlobalOrAHandBuiltBrokerFailsTheRun() {
        var global = Map.of("ottla.global.embedded.enabled", "true");
        assertThrows(OttlaException.class, () -> Launch.of(global, MisreadingGlobalBroker.class));
        OttlaKafkaBroker broker = new OttlaKafkaBroker(1, 1);
        broker.afterPropertiesSet();
        try {
            misread(broker.ottla());
            assertThrows(OttlaException.class, () -> Launch.of(Map.of()));
        } finally {
            broker.destroy();
        }
    }

    @Test
    void theGlobalBrokerAndEachAnnotationApply() {
        var global = Map.of("ottla.global.embedded.enabled", "true", "spring.kafka.embedded.topics", "orders, bills");
        assertEquals(new Launch(2, List.of()), Launch.of(global, Outer.class, OfGlobalBroker.class));
        assertEquals(new Launch(1, List.of()), Launch.of(Map.of(), WithRegistry.class));
        assertNotNull(EmbeddedKafka.class.getAnnotation(DisabledInAotMode.class));
    }

    @Test
    void brokersWithSpringsListenersStartAndATakenPortIsRefused() throws Exception {
        int port = freePort();
        OttlaKafkaBroker first = new OttlaKafkaBroker(1, 1).kafkaPorts(port)
                .brokerProperty("listener.security.protocol.map", "EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT");
        OttlaKafkaBroker second = new OttlaKafkaBroker(1, 1).kafkaPorts(port);
        OttlaKafkaBroker cluster = new OttlaKafkaBroker(2, 1, "orders")
                .brokerProperty("listeners", "EXTERNAL://localhost:0,CONTROLLER://localhost:0");
        List<OttlaKafkaBroker> all = List.of(first, second, cluster);
        try {
            first.afterPropertiesSet();
            cluster.afterPropertiesSet();
            assertThrows(IllegalStateException.class, second::afterPropertiesSet);
            assertTrue(first.getBrokersAsString().endsWith(":" + port));
            assertEquals(Set.of("orders"), cluster.doWithAdminFunction(
                    admin -> admin.listTopics().names().toCompletionStage().toCompletableFuture().join()));
        } finally {
            all.forEach(OttlaKafkaBroker::destroy);
        }
    }
}
