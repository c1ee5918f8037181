package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class DeadBrokerTest {
    static class Killed {
        @RegisterExtension
        static final OttlaExtension KAFKA = new OttlaExtension().keepingState();

        @BeforeAll
        static void kill() {
            KAFKA.broker();
            for (ProcessHandle process : ProcessHandle.current().children().toList()) {
                process.destroyForcibly();
                process.onExit().join();
            }
        }

        @Test
        void usesOnlyItsOwnClients() {}
    }

    @Test
    void aTestFailsIfItsBrokerHasDied() {
        List<Throwable> failures = Launch.of(Map.of(), Killed.class).failures();
        assertEquals(1, failures.stream().filter(it -> it.getMessage().contains("before this test")).count());
    }

    @Test
    void theEndOfATestKillsAFrozenProcessWithAWarning(@TempDir Path folder) throws Exception {
        Logger logger = Logger.getLogger("ottla");
        List<String> warnings = new ArrayList<>();
        int usual = Channel.stopSeconds;
        try (Ottla ottla = Ottla.builder().dataDir(folder).start()) {
            ProcessHandle process = ProcessHandle.current().children()
                    .filter(each -> each.info().commandLine().orElse("").contains(folder.toString()))
                    .findAny().orElseThrow();
            new ProcessBuilder("sh", "-c", "kill -STOP " + process.pid()).start().waitFor();
            logger.setFilter(entry -> !warnings.add(entry.getMessage()));
            Channel.stopSeconds = 1;
            ottla.report(null);
            assertFalse(process.isAlive());
            assertTrue(warnings.toString().contains("was killed"));
        } finally {
            Channel.stopSeconds = usual;
            logger.setFilter(null);
        }
    }
}
