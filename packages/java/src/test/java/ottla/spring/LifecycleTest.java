package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.Launch;
import ottla.Ottla;
import ottla.OttlaException;
import ottla.TestRecord;

class LifecycleTest {
    @Test
    void theUrlOfARegistryEndsWithItsBroker() {
        var brokers = List.of(new OttlaKafkaBroker(1, 1), new OttlaKafkaBroker(1, 1));
        brokers.forEach(broker -> broker.schemaRegistry().afterPropertiesSet());
        brokers.forEach(OttlaKafkaBroker::destroy);
        assertNull(System.getProperty("spring.kafka.properties.schema.registry.url"));
    }

    @EmbeddedKafka
    @SpringJUnitConfig
    @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
    static class MisreadingAfter {
        @Test
        void runs() {}

        @AfterEach
        void misread(@Autowired Ottla ottla) {
            LikeSpringTest.misread(ottla);
        }
    }

    @Test
    void aWrongReadAfterATestFailsThatTest() {
        Launch launch = Launch.of(Map.of(), MisreadingAfter.class);
        assertEquals(0, launch.passed());
        assertTrue(launch.failures().toString().contains("read of bills"));
    }

    @SpringJUnitConfig(LazyInitializationBeanFactoryPostProcessor.class)
    @DirtiesContext
    @EmbeddedKafka
    static class Lazy {
        static Ottla started;

        @Test
        void runs(@Autowired Ottla ottla) {
            started = ottla;
        }
    }

    @Test
    void theBrokerEndsWithALazyContext() {
        Launch.of(Map.of(), Lazy.class);
        assertThrows(OttlaException.class, Lazy.started::clear);
    }

    @Test
    void aBrokerWithSaslGetsItsTopics() {
        OttlaKafkaBroker broker = new OttlaKafkaBroker(1, 1, "orders").brokerProperties(Map.of(
                "listener.security.protocol.map", "EXTERNAL:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.external.plain.sasl.jaas.config", "org.apache.kafka.common.security.plain."
                        + "PlainLoginModule required username=\"a\" password=\"b\" user_a=\"b\";"));
        broker.afterPropertiesSet();
        try {
            broker.ottla().waitForTopic("orders");
            broker.addTopics(new NewTopic("bills", 3, (short) 1));
            assertEquals(2, broker.ottla().produce("bills", TestRecord.of("tea").partition(2)).get(0).partition());
            assertTrue(broker.addTopicsWithResults("orders").get("orders").getMessage().contains("exists"));
        } finally {
            broker.destroy();
        }
    }
}
