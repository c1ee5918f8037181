package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

class ExtensionTest {
    private static final String PREFIX = "junit.jupiter.execution.parallel.";
    private static final Map<String, String> PARALLEL = Map.of(PREFIX + "enabled", "true",
            PREFIX + "mode.default", "concurrent",
            PREFIX + "config.strategy", "fixed", PREFIX + "config.fixed.parallelism", "4");

    @Test
    void aContentsFileGivesTheBrokersAndTheSignIn(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("ottla.yaml"), "cluster: { brokers: 2, secure: true, port: 1 }");
        try (Ottla ottla = Ottla.builder().contents(file).start();
                Admin admin = Admin.create(ottla.clientProperties())) {
            assertEquals(2, admin.describeCluster().nodes().get().size());
            assertEquals("SASL_SSL", ottla.clientProperties().get("security.protocol"));
        }
    }

    @ExtendWith(OttlaExtension.class)
    static class Shared {
        static void addAndExpect(Ottla ottla, String... before) {
            ottla.produce("menu", "own");
            List<String> values = ottla.records("menu").stream().map(ReceivedRecord::value).toList();
            assertEquals(String.join(" ", before) + " own", String.join(" ", values));
        }

        @BeforeAll
        static void fill(Ottla ottla) {
            ottla.produce("menu", "outer");
        }

        @RepeatedTest(3)
        void outer(Ottla ottla) {
            addAndExpect(ottla, "outer");
        }

        @Nested
        class First {
            @BeforeAll
            static void fill(Ottla ottla) {
                ottla.produce("menu", "first");
            }

            @RepeatedTest(2)
            void inner(Ottla ottla) {
                addAndExpect(ottla, "outer", "first");
            }
        }

        @Nested
        class Second {
            @BeforeAll
            static void fill(Ottla ottla) {
                ottla.produce("menu", "second");
            }

            @Test
            void inner(Ottla ottla) {
                addAndExpect(ottla, "outer", "second");
            }
        }
    }

    static class Failing {
        @RegisterExtension
        final OttlaExtension kafka = new OttlaExtension(Ottla.builder().security());

        @Test
        void fails(Ottla ottla) throws Exception {
            try (Admin admin = Admin.create(ottla.clientProperties())) {
                assertEquals("another", admin.describeCluster().clusterId().get());
            }
        }
    }

    @ExtendWith(OttlaExtension.class)
    static class Misread {
        @RepeatedTest(2)
        void passesUntilItsEnd(Ottla ottla) {
            ottla.produce("orders", "\"tea\"");
            assertEquals(List.of(), ottla.records("orders", TestRecord.of("tea")));
        }
    }

    @ExtendWith(OttlaExtension.class)
    @ParameterizedClass
    @ValueSource(strings = {"tea", "milk"})
    static class Invoked {
        @Parameter
        String drink;

        @BeforeAll
        static void fill(Ottla ottla) {
            ottla.produce("menu", "outer");
        }

        @BeforeParameterizedClassInvocation
        static void add(String drink, Ottla ottla) {
            ottla.produce("menu", drink);
        }

        @RepeatedTest(2)
        void reads(Ottla ottla) {
            Shared.addAndExpect(ottla, "outer", drink);
        }
    }

    @ParameterizedClass
    @ValueSource(strings = {"tea", "milk"})
    static class InvokedWithClient {
        @RegisterExtension
        static final OttlaExtension KAFKA = new OttlaExtension();
        @Parameter
        String drink;

        @BeforeParameterizedClassInvocation
        static void add(String drink) {
            StringSerializer text = new StringSerializer();
            try (var producer = new KafkaProducer<>(KAFKA.broker().clientProperties(), text, text)) {
                producer.send(new ProducerRecord<>("menu", drink));
            }
        }

        @RepeatedTest(2)
        void reads(Ottla ottla) {
            Shared.addAndExpect(ottla, drink);
        }
    }

    static class Kept {
        static final CyclicBarrier OVERLAP = new CyclicBarrier(2);
        @RegisterExtension
        static final OttlaExtension KAFKA = new OttlaExtension().keepingState();

        /** In two threads, because JUnit's pool can leave one test in the queue while the other waits. */
        static List<Throwable> failuresBeside(Class<?> other) {
            var first = CompletableFuture.supplyAsync(() -> Launch.of(Map.of(), Kept.class));
            return Stream.of(Launch.of(Map.of(), other), first.join()).flatMap(it -> it.failures().stream()).toList();
        }

        @Test
        void overlaps() throws Exception {
            OVERLAP.await(1, TimeUnit.MINUTES);
        }
    }

    static class AlsoKept extends Kept {}

    static class Cleared extends Kept {
        @BeforeEach
        void clear(Ottla ottla) {
            ottla.clear();
        }
    }

    static class ClearedInTurn {
        @RegisterExtension
        static final OttlaExtension KAFKA = new OttlaExtension().keepingState();

        @ResourceLock("kafka")
        @RepeatedTest(2)
        void clears(Ottla ottla) {
            ottla.clear();
        }
    }

    static class Base {
        static final CountDownLatch BEGUN = new CountDownLatch(2);
        @RegisterExtension
        static final OttlaExtension KAFKA = new OttlaExtension();
        @RegisterExtension
        static final BeforeAllCallback OVERLAP = context -> {
            BEGUN.countDown();
            assertTrue(BEGUN.await(1, TimeUnit.MINUTES));
        };

        @BeforeAll
        static void fill(Ottla ottla) {
            ottla.produce("menu", "once");
        }

        @RepeatedTest(2)
        void reads(Ottla ottla) {
            Shared.addAndExpect(ottla, "once");
        }
    }

    static class Derived extends Base {}

    static class Skipped {
        static Ottla started;
        @RegisterExtension
        final OttlaExtension kafka = new OttlaExtension();

        Skipped() {
            started = kafka.broker();
        }

        @Disabled
        @Test
        void skipped() {}
    }

    @Test
    void eachInvocationOfAParameterizedClassHasItsOwnSetup() {
        assertEquals(new Launch(4, List.of()), Launch.of(Map.of(), Invoked.class));
        assertEquals(new Launch(4, List.of()), Launch.of(Map.of(), InvokedWithClient.class));
    }

    @Test
    void parallelInvocationsHaveTheirOwnSetup() {
        assertEquals(new Launch(4, List.of()), Launch.of(PARALLEL, Invoked.class));
    }

    @Test
    void parallelTestsThatKeepTheStateFailOnlyIfTheyClearIt() {
        List<Throwable> failures = Kept.failuresBeside(Cleared.class);
        assertEquals(2, failures.stream().filter(it -> it.getMessage().contains("keepingState()")).count());
        assertEquals(List.of(), Kept.failuresBeside(AlsoKept.class));
        assertEquals(new Launch(2, List.of()), Launch.of(PARALLEL, ClearedInTurn.class));
    }

    @Test
    void parallelClassesCanInheritAnExtension() {
        assertEquals(new Launch(4, List.of()), Launch.of(PARALLEL, Base.class, Derived.class));
    }

    @Test
    void theBrokerOfADisabledTestEnds() {
        Launch.of(Map.of(), Skipped.class);
        assertThrows(OttlaException.class, Skipped.started::reset);
    }

    @Test
    void aReadInAnotherEncodingFailsEachTest() {
        List<Throwable> failures = Launch.of(Map.of(), Misread.class).failures();
        assertEquals(2, failures.stream().filter(it -> it.getMessage().contains("a read of orders")).count());
    }

    @Test
    void parallelTestsAndNestedClassesSeeOnlyTheirOwnRecords() {
        assertEquals(new Launch(6, List.of()), Launch.of(PARALLEL, Shared.class));
    }

    @Test
    void aFailedTestHasTheLastRequestsOfItsSignedInClient() {
        Throwable failure = Launch.of(Map.of(), Failing.class).failures().get(0);
        assertTrue(failure.getSuppressed()[0].getMessage().contains("DescribeCluster"));
    }
}
