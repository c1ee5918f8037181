package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedProcessTest {
    @Test
    void threadsGetTheirOwnBrokersFromOneProcess() {
        try (Ottla first = Ottla.start()) {
            List<ProcessHandle> before = ProcessHandle.current().children().toList();
            Stream.of("coffee", "tea", "milk").parallel().forEach(drink -> {
                try (Ottla ottla = Ottla.start()) {
                    ottla.produce("orders", drink);
                    assertEquals(List.of(drink), ottla.records("orders").stream().map(ReceivedRecord::value).toList());
                    assertTrue(ProcessHandle.current().children().allMatch(before::contains));
                }
            });
            assertFalse(first.log().contains("orders"));
        }
    }

    @Test
    void anInterruptedCloseLeavesTheOtherBrokersRunning() {
        try (Ottla other = Ottla.start()) {
            Ottla closed = Ottla.start();
            Thread.currentThread().interrupt();
            closed.close();
            assertTrue(Thread.interrupted());
            assertTrue(closed.log().contains("Stopping"));
            other.reset();
        }
    }

    @Test
    void anInterruptionEndsAWait() {
        try (Ottla ottla = Ottla.start()) {
            Thread test = Thread.currentThread();
            new Thread(() -> {
                while (test.isAlive() && !(LockSupport.getBlocker(test) instanceof Future)) {
                    Thread.yield();
                }
                test.interrupt();
            }).start();
            assertThrows(OttlaException.class, () -> ottla.waitForTopic("menu", Wait.timeout(Duration.ofSeconds(20))));
            assertTrue(Thread.interrupted());
        }
    }

    @Test
    void theCloseOfAKilledBrokerFailsOnceForItsUncheckedReads(@TempDir Path folder) {
        Ottla ottla = Ottla.builder().dataDir(folder).start();
        ottla.records("orders");
        ProcessHandle process = ProcessHandle.current().children()
                .filter(each -> each.info().commandLine().orElse("").contains(folder.toString()))
                .findAny().orElseThrow();
        process.destroyForcibly();
        process.onExit().join();
        assertTrue(assertThrows(OttlaException.class, ottla::close).getMessage().contains("are not checked"));
        ottla.close();
    }

    @Test
    void aStopThatTheProcessHasGivenUpFails() {
        BrokerProcess process =
                BrokerProcess.start(List.of("--memory", "--port=0", "--no-metrics"), false, Map.of());
        Ottla ottla = new Ottla(process, new Control(process));
        process.keep("ottla: the broker has not stopped in 20000 ms; its ports may still be open");
        assertTrue(assertThrows(OttlaException.class, ottla::close).getMessage().contains("ports may still be open"));
    }

    @Test
    void aClosedBrokerDoesNotControlTheNextOneOnItsPort() {
        BrokerProcess process =
                BrokerProcess.start(List.of("--memory", "--port=0", "--no-metrics"), false, Map.of());
        Ottla old = new Ottla(process, new Control(process));
        old.close();
        try (Ottla next = Ottla.builder().flags(process.controlUrl().replace("http://", "--control=")).start()) {
            next.produce("orders", "tea");
            assertThrows(OttlaException.class, old::reset);
            assertEquals(1, next.records("orders").size());
        }
    }

    @Test
    void aDataFolderIsLockedUntilItsBrokerIsClosed(@TempDir Path folder) {
        OttlaBuilder options = Ottla.builder().dataDir(folder);
        try (Ottla ottla = options.start()) {
            ottla.produce("orders", "coffee");
            assertTrue(assertThrows(OttlaException.class, options::start).getMessage().contains(folder.toString()));
        }
        try (Ottla ottla = options.start()) {
            assertEquals(1, ottla.records("orders").size());
        }
    }
}
