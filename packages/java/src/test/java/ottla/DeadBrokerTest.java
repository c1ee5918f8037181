package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.spring.EmbeddedKafka;

class DeadBrokerTest {
    /** With one instance, Spring creates its context before {@code @BeforeAll}. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Killed {
        @BeforeAll
        void kill() {
            for (ProcessHandle process : ProcessHandle.current().children().toList()) {
                process.destroyForcibly();
                process.onExit().join();
            }
        }

        @Test
        void usesOnlyItsOwnClients() {}
    }

    static class Kept extends Killed {
        @RegisterExtension
        static final OttlaExtension KAFKA = new OttlaExtension().keepingState();

        Kept() {
            KAFKA.broker();
        }
    }

    @EmbeddedKafka
    static class WithoutContext extends Killed {}

    @SpringJUnitConfig
    @DirtiesContext
    @EmbeddedKafka
    static class WithContext extends Killed {}

    @ParameterizedTest
    @ValueSource(classes = {Kept.class, WithoutContext.class, WithContext.class})
    void aTestFailsIfItsBrokerHasDied(Class<?> tests) {
        List<Throwable> failures = Launch.of(Map.of(), tests).failures();
        assertEquals(1, failures.stream().filter(it -> it.getMessage().contains("before this test")).count());
    }
}
