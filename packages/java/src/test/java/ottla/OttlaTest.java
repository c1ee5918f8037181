package ottla;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OttlaExtension.class)
class OttlaTest {
    private static final Wait LONG = Wait.timeout(Duration.ofMinutes(1));
    private static final Wait SHORT = Wait.timeout(Duration.ofMillis(1));

    private static List<String> values(Ottla ottla, String topic) {
        return ottla.records(topic).stream().map(ReceivedRecord::value).toList();
    }

    @BeforeAll
    static void menu(Ottla ottla) {
        ottla.produce("menu", "coffee");
    }

    @Nested
    class BetweenTests {
        @RepeatedTest(2)
        void onlyWhatBeforeAllHasCreatedStays(Ottla ottla) {
            ottla.produce("menu", "tea");
            assertEquals(List.of("coffee", "tea"), values(ottla, "menu"));
        }
    }

    @Test
    void recordsKeepTheirBytesDigitsAndHeaders(Ottla ottla) {
        ottla.createTopics(Topic.named("orders").partitions(2).config(Map.of("retention.ms", -1)));
        Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String text = "ö\u2028😀𠮷\"\\\n";
        TestRecord order = TestRecord.of(Map.of("id", Long.MAX_VALUE)).key(new byte[] {-1})
                .header("a", null).header("a", text).partition(1).timestamp(time);
        assertEquals(new Ottla.Position(1, 0), ottla.produce("orders", order, TestRecord.of(null)).get(0));
        ReceivedRecord got = ottla.waitForRecords("orders", order).get(0);
        assertArrayEquals(new byte[] {-1}, got.keyBytes());
        assertEquals("{\"id\":9223372036854775807}", got.value());
        assertEquals(time, got.timestamp());
        assertEquals(Map.of("a", text), got.headers());
        assertNull(got.headerList().get(0).valueBytes());
        assertEquals(1, ottla.records("orders", TestRecord.of(null)).size());
        ottla.waitForRecords("orders", List.of(order, TestRecord.of(null)), Wait.anyOrder());
    }

    @Test
    void aFalseConditionIsAFailedAssertion(Ottla ottla) {
        ottla.produce("orders", "coffee", "tea");
        assertThrows(AssertionError.class, () -> ottla.waitForRecords("orders", TestRecord.any(), Wait.exact()));
        assertThrows(AssertionError.class, () -> ottla.waitForTopic("bills", SHORT));
        assertThrows(AssertionError.class, () -> ottla.waitForGroup("kitchen", Wait.members(1), SHORT));
        assertThrows(AssertionError.class, () -> ottla.waitForZeroLag("kitchen", Wait.topics("orders"), SHORT));
        assertTrue(ottla.explain("kitchen").contains("kitchen"));
        Ottla.Snapshot unknown = new Ottla.Snapshot("unknown");
        assertEquals("notFound", assertThrows(OttlaException.class, () -> ottla.restore(unknown)).code());
    }

    @Test
    void snapshotsForksAndTime(Ottla ottla) {
        Ottla.Snapshot snapshot = ottla.snapshot();
        ottla.clear();
        try (Ottla fork = ottla.fork(snapshot)) {
            assertEquals(List.of("coffee"), values(fork, "menu"));
            assertEquals(List.of(), values(ottla, "menu"));
            assertEquals(Duration.ofDays(8), fork.advanceClockAndExpire(Duration.ofDays(8)).ahead());
            assertEquals(List.of(), values(fork, "menu"));
        }
        ottla.removeSnapshot(snapshot);
        assertThrows(OttlaException.class, () -> ottla.restore(snapshot));
    }

    @Test
    void aClientRepeatsARequestAfterAFault(Ottla ottla) {
        ottla.addFault(FaultRule.on().noAnswer());
        ottla.clearFaults();
        Map<String, Object> configs = Map.of("bootstrap.servers", ottla.bootstrapServers(), "transactional.id", "till");
        try (Fault fault = ottla.addFault(FaultRule.on("Produce").error("NOT_LEADER_OR_FOLLOWER").times(1));
                var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("menu", "tea"));
            producer.flush();
            producer.commitTransaction();
            assertEquals(1, fault.await());
        }
        assertEquals(Ottla.Outcome.COMMITTED, ottla.waitForTransaction("till", LONG));
        assertEquals(2, ottla.requests().stream().filter(request -> request.api().equals("Produce")).count());
        assertTrue(ottla.transcript().contains("EndTxn"));
    }

    @Test
    void aClusterSurvivesItsLeaderAndEndsWhenItIsClosed() {
        URI address;
        try (Ottla ottla = Ottla.builder().brokers(3).start()) {
            Cluster cluster = ottla.cluster();
            ottla.produce("orders", "coffee");
            int first = cluster.leader("orders", 0).nodeId();
            assertEquals(Cluster.State.STOPPED, cluster.kill(first).state());
            Cluster.Broker second = cluster.leader("orders", 0, LONG);
            assertNotEquals(first, second.nodeId());
            cluster.restart(first);
            assertEquals(Cluster.State.PAUSED, cluster.pause(first).state());
            cluster.resume(first);
            cluster.cut(List.of(first), List.of(Cluster.CONTROLLER));
            cluster.heal();
            cluster.waitForReplicas(LONG);
            cluster.stop(first);
            assertEquals(3, cluster.brokers().size());
            assertEquals(List.of("coffee"), values(ottla, "orders"));
            address = URI.create("kafka://" + second.address());
        }
        assertThrows(ConnectException.class, () -> new Socket(address.getHost(), address.getPort()).close());
    }

    @Test
    void aFailedStartNamesTheCause() {
        OttlaBuilder options = Ottla.builder().config("num.partitions", "many");
        assertTrue(assertThrows(OttlaException.class, options::start).getMessage().contains("num.partitions"));
    }
}
