package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExtensionTest {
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

    @Test
    void aReadInAnotherEncodingFailsEachTest() {
        List<Throwable> failures = Launch.of(Map.of(), Misread.class).failures();
        assertEquals(2, failures.stream().filter(it -> it.getMessage().contains("a read of orders")).count());
    }

    @Test
    void parallelTestsAndNestedClassesSeeOnlyTheirOwnRecords() {
        String prefix = "junit.jupiter.execution.parallel.";
        Map<String, String> parallel = Map.of(prefix + "enabled", "true", prefix + "mode.default", "concurrent",
                prefix + "config.strategy", "fixed", prefix + "config.fixed.parallelism", "4");
        assertEquals(new Launch(6, List.of()), Launch.of(parallel, Shared.class));
    }

    @Test
    void aFailedTestHasTheLastRequestsOfItsSignedInClient() {
        Throwable failure = Launch.of(Map.of(), Failing.class).failures().get(0);
        assertTrue(failure.getSuppressed()[0].getMessage().contains("DescribeCluster"));
    }
}
