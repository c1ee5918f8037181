import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.KafkaContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.redpanda.RedpandaContainer;
import org.testcontainers.utility.DockerImageName;

class ClassesTest {
    private static final DockerImageName CONFLUENT = DockerImageName.parse("confluentinc/cp-kafka:7.6.1");

    /** By reflection, because older releases lack these classes. */
    @ParameterizedTest
    @CsvSource({"KafkaContainer,apache/kafka-native:4.0.0,true", "ConfluentKafkaContainer,confluentinc/cp-kafka:7.8.0,false"})
    void aNewerClassStartsItsReleaseAndStopsIt(String name, String image, boolean isKafka4) throws Exception {
        assumeTrue(getClass().getResource("/org/testcontainers/kafka/" + name + ".class") != null);
        Class<?> type = Class.forName("org.testcontainers.kafka." + name);
        var kafka = (GenericContainer<?>) type.getConstructor(String.class).newInstance(image);
        kafka.start();
        int port = kafka.getFirstMappedPort();
        assertEquals(isKafka4, Clients.isKafka4((String) type.getMethod("getBootstrapServers").invoke(kafka)));
        kafka.stop();
        assertFalse(kafka.isRunning());
        assertThrows(IOException.class, () -> new Socket("localhost", port).close());
    }

    @Test
    void redpandaHasItsRegistry() throws Exception {
        try (var redpanda = new RedpandaContainer("docker.redpanda.com/redpandadata/redpanda:v23.1.2")) {
            redpanda.start();
            assertEquals(0, Clients.send(redpanda.getBootstrapServers(), "orders", Map.of()).offset());
            try (var subjects = URI.create(redpanda.getSchemaRegistryAddress() + "/subjects").toURL().openStream()) {
                assertEquals("[]", new String(subjects.readAllBytes()));
            }
        }
    }

    @Test
    void aSubclassHasItsFixedPortAndItsJaasFileAlsoInANetworkWithoutAnEngine() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        String module = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
        KafkaContainer kafka = new KafkaContainer(CONFLUENT) {
            @Override
            protected void containerIsStarting(InspectContainerResponse info) {
                copyFileToContainer(Transferable.of("KafkaServer {" + module + "user_shop=\"a$b\";};"), "/jaas.conf");
                super.containerIsStarting(info);
            }
        };
        kafka.setPortBindings(List.of(port + ":9093"));
        kafka.withKraft().withNetwork(Network.newNetwork())
                .withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT")
                .withEnv("KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN")
                .withEnv("KAFKA_OPTS", "-Djava.security.auth.login.config=/jaas.conf");
        try (kafka) {
            kafka.start();
            Map<String, Object> user = Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN",
                    "sasl.jaas.config", module + "username=\"shop\" password=\"a$b\";");
            assertEquals(0, Clients.send("localhost:" + port, "orders", user).offset());
        }
    }

    @Test
    void withoutAnEngineAnotherContainerFailsWithItsName() {
        StringWriter text = new StringWriter();
        assertThrows(RuntimeException.class, new GenericContainer<>("postgres:18")::start)
                .printStackTrace(new PrintWriter(text));
        assertTrue(text.toString().matches("(?s).*postgres:18.*absent.sock.*"), text.toString());
    }
}
