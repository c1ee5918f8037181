import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.KafkaContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

class RegistryTest {
    /** The check expects the finding of this test, whose containers start after it has begun. */
    @Test
    void kafkaAndItsRegistryShareANetwork() throws Exception {
        try (Network network = Network.newNetwork();
                var kafka = new KafkaContainer(DockerImageName.parse("confluentinc/cp-kafka:7.6.1"));
                var registry = new GenericContainer<>("confluentinc/cp-schema-registry:7.6.1");
                HttpClient http = HttpClient.newHttpClient()) {
            registry.dependsOn(kafka.withNetwork(network).withNetworkAliases("kafka"))
                    .withNetwork(network)
                    .withExposedPorts(8081)
                    .withEnv("SCHEMA_REGISTRY_HOST_NAME", "registry")
                    .withEnv("SCHEMA_REGISTRY_LISTENERS", "http://0.0.0.0:8081")
                    .withEnv("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "PLAINTEXT://kafka:9092")
                    .waitingFor(Wait.forHttp("/subjects"))
                    .start();
            String url = "http://" + registry.getHost() + ":" + registry.getFirstMappedPort();
            HttpRequest register = HttpRequest.newBuilder(URI.create(url + "/subjects/orders-value/versions"))
                    .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"string\\\"\"}"))
                    .build();
            assertEquals(200, http.send(register, HttpResponse.BodyHandlers.discarding()).statusCode());
            assertEquals(0, Clients.send(kafka.getBootstrapServers(), "receipts", Map.of("acks", "1")).offset());
        }
    }
}
