package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.Launch;
import ottla.Ottla;
import ottla.OttlaExtension;

class WarningsTest {
    private final Logger logger = Logger.getLogger("ottla");
    private final List<String> warnings = new CopyOnWriteArrayList<>();

    WarningsTest() {
        logger.setFilter(entry -> !warnings.add(entry.getMessage()));
    }

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    private static void pass(Class<?> test) {
        assertEquals(new Launch(1, List.of()), Launch.of(Map.of(), test));
    }

    @SpringJUnitConfig
    @DirtiesContext
    @EmbeddedKafka
    @TestPropertySource(properties = {
        "spring.kafka.producer.bootstrap-servers[0]=localhost:1",
        "spring.kafka.consumer.bootstrap-servers=PLAINTEXT://${spring.embedded.kafka.brokers}",
        "spring.kafka.streams.bootstrap-servers=${not.set}"})
    static class Redirected {
        @DynamicPropertySource
        static void redirect(DynamicPropertyRegistry properties) {
            properties.add("spring.kafka.bootstrap-servers", () -> "localhost:1");
        }

        @Test
        void runs() {}
    }

    @Test
    void eachKeyWithAnotherAddressIsNamed() {
        pass(Redirected.class);
        assertEquals(List.of("spring.kafka.bootstrap-servers", "spring.kafka.producer.bootstrap-servers"),
                warnings.stream().map(text -> text.split(" ")[0]).toList());
    }

    @SpringJUnitConfig
    @DirtiesContext
    @EmbeddedKafka(bootstrapServersProperty = "shop.kafka", brokerProperties = {
        "listeners=PLAINTEXT://localhost:0,SECOND://localhost:${second.port}",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECOND:PLAINTEXT"})
    @TestPropertySource(properties = {
        "spring.kafka.bootstrap-servers=localhost:1",
        "spring.kafka.consumer.bootstrap-servers=localhost:${second.port}"})
    static class WithOwnAddresses {
        @Test
        void runs() {}
    }

    @Test
    void aReplacedKeyAndASecondListenerGetNoWarning() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            System.setProperty("second.port", "" + free.getLocalPort());
        }
        pass(WithOwnAddresses.class);
        assertEquals(List.of(), warnings);
    }

    @SpringJUnitConfig
    @EmbeddedKafka
    static class Clearing {
        static CyclicBarrier overlap;

        @Test
        void clears(@Autowired Ottla ottla) throws Exception {
            ottla.clear();
            overlap.await(1, TimeUnit.MINUTES);
        }
    }

    static class AlsoClearing extends Clearing {}

    @Test
    void onlyParallelTestsAreWarnedOfClear() {
        Clearing.overlap = new CyclicBarrier(1);
        pass(Clearing.class);
        assertEquals(List.of(), warnings);
        Clearing.overlap = new CyclicBarrier(2);
        var first = CompletableFuture.runAsync(() -> pass(AlsoClearing.class));
        pass(Clearing.class);
        first.join();
        assertEquals(2, warnings.stream().filter(text -> text.contains("Clearing.clears shares")).count());
    }

    @SpringJUnitConfig
    @EmbeddedKafka
    @ExtendWith(OttlaExtension.class)
    static class WithBoth {
        @Test
        void runs(Ottla ottla) {}
    }

    @Test
    void theExtensionSaysThatItsBrokerIsASecondOne() {
        pass(WithBoth.class);
        assertTrue(warnings.toString().contains("runs(Ottla) a second broker"));
    }
}
