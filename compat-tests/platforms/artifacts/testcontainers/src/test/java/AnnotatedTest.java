import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.containers.KafkaContainer;
import org.testcontainers.containers.output.ToStringConsumer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.utility.DockerImageName;

/** The check expects the finding of this class, so it fails if the class is skipped. */
@Testcontainers(disabledWithoutDocker = true)
class AnnotatedTest {
    static final ToStringConsumer LOG = new ToStringConsumer();

    @Container
    static final KafkaContainer KAFKA = new KafkaContainer(DockerImageName.parse("confluentinc/cp-kafka:7.4.0"))
            .withEnv("KAFKA_NUM_PARTITIONS", "3")
            .withLogConsumer(LOG);

    @Test
    void theContainerDescribesItsBroker() {
        assertTrue(KAFKA.isRunning());
        assertEquals("PLAINTEXT://" + KAFKA.getHost() + ":" + KAFKA.getMappedPort(9093), KAFKA.getBootstrapServers());
        assertEquals("confluentinc/cp-kafka:7.4.0", KAFKA.getDockerImageName());
        assertTrue(KAFKA.getLogs().contains("as Apache Kafka 3.4"), KAFKA.getLogs());
        assertTrue(KAFKA.toString().contains(KAFKA.getContainerId()));
        assertTrue(LOG.toUtf8String().contains("Ottla is ready"));
    }

    @Test
    void theTagDecidesTheRules() throws Exception {
        assertFalse(Clients.isKafka4(KAFKA.getBootstrapServers()));
    }

    @Test
    void writesWithUnsafeAcks() throws Exception {
        assertEquals(0, Clients.send(KAFKA.getBootstrapServers(), "bills", Map.of("acks", "1")).offset());
    }

    @Test
    void scriptsUseTheAddressesAndFilesOfTheContainer() throws Exception {
        KAFKA.copyFileToContainer(Transferable.of("client.id=script"), "/tmp/my client.properties");
        var created = KAFKA.execInContainer("/bin/sh", "-c", "/usr/bin/kafka-topics --create --topic \"orders\""
                + " --bootstrap-server=localhost:9092 --command-config '/tmp/my client.properties'");
        assertEquals("Created topic orders.\n", created.getStdout(), created.getStderr());
        var described = KAFKA.execInContainer("kafka-topics.sh", "--describe", "--bootstrap-server", ":9093");
        assertTrue(described.getStdout().matches("(?s).*orders.*PartitionCount: 3.*"), described.toString());
    }

    @Test
    void shortFlagsAndDefaultsMeanTheContainerAndNotTheHost() throws Exception {
        KAFKA.copyFileToContainer(Transferable.of("client.id=script"), "/client.properties");
        var id = KAFKA.execInContainer("kafka-cluster", "cluster-id", "-blocalhost:9092", "-c", "/client.properties");
        assertTrue(id.getStdout().startsWith("Cluster ID: "), id.toString());
        var reset = KAFKA.execInContainer("kafka-streams-application-reset", "--application-id", "shop", "--dry-run");
        assertEquals(0, reset.getExitCode(), reset.toString());
    }

    /** The first listener is the bootstrap server, so both orders count. */
    @ParameterizedTest
    @ValueSource(strings = {"BROKER://:9092,PLAINTEXT://:9093", "PLAINTEXT://:9093,BROKER://:9092"})
    void anExposedInnerListenerDoesNotLeadToTheHost(String listeners) throws Exception {
        try (var kafka = new KafkaContainer(DockerImageName.parse("confluentinc/cp-kafka:7.6.0")) {
            @Override
            protected void configure() {
                super.configure();
                withEnv("KAFKA_LISTENERS", listeners);
            }
        }) {
            kafka.withExposedPorts(9092, 9093).start();
            var brokers = kafka.execInContainer("kafka-broker-api-versions", "--bootstrap-server", "localhost:9092");
            assertTrue(brokers.getStdout().startsWith("localhost:" + kafka.getMappedPort(9093)), brokers.toString());
        }
    }

    @Test
    void whatNeedsAContainerFailsByName() {
        Map<String, Executable> calls = Map.of(
                "pauseContainerCmd", () -> KAFKA.getDockerClient().pauseContainerCmd(KAFKA.getContainerId()),
                "ZooKeeper", () -> KAFKA.getMappedPort(2181),
                "hostname", () -> KAFKA.execInContainer("hostname"),
                "kafka-storage", () -> KAFKA.execInContainer("kafka-storage", "info", "-c", "/absent"),
                "localhost:2,", () -> KAFKA.execInContainer("kafka-cluster", "cluster-id", "-b", "localhost:2"),
                "pipes", () -> KAFKA.execInContainer("sh", "-c", "kafka-topics --list | wc"),
                "localhost:1,", () -> KAFKA.execInContainer("kafka-topics", "--bootstrap-server", "localhost:1"),
                "/absent", () -> KAFKA.execInContainer("kafka-topics", "--command-config", "/absent"));
        calls.forEach((name, call) ->
                assertTrue(assertThrows(UnsupportedOperationException.class, call).getMessage().contains(name), name));
    }
}
