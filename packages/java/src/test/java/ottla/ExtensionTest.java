package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

class ExtensionTest {
    private static final String PREFIX = "junit.jupiter.execution.parallel.";
    private static final Map<String, String> PARALLEL = Map.of(PREFIX + "enabled", "true",
            PREFIX + "mode.default", "concurrent",
            PREFIX + "config.strategy", "fixed", PREFIX + "config.fixed.parallelism", "4");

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
