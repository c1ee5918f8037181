import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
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
        assertTrue(LOG.toUtf8String().contains("Ottla"), LOG.toUtf8String());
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
        var described = KAFKA.execInContainer("kafka-topics.sh", "--describe", "--bootstrap-server", "localhost:9092");
        assertTrue(described.getStdout().matches("(?s).*orders.*PartitionCount: 3.*"), described.toString());
    }
}
