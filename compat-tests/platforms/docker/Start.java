import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;

/**
 * Starts the image with one of the Kafka classes of Testcontainers, and creates a topic. Without a network, ottla-switch would
 * not use an image. Arguments: IMAGE KIND
 */
public class Start {
  @SuppressWarnings("deprecation")
  public static void main(String[] args) throws Exception {
    DockerImageName image = DockerImageName.parse(args[0]);
    DockerImageName confluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
    Network network = Network.newNetwork();
    switch (args[1]) {
      case "apache" -> {
        try (var kafka = new org.testcontainers.kafka.KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
          kafka.withNetwork(network).start();
          use(kafka.getBootstrapServers());
        }
      }
      case "confluent" -> {
        try (var kafka = new org.testcontainers.kafka.ConfluentKafkaContainer(confluent)) {
          kafka.withNetwork(network).start();
          use(kafka.getBootstrapServers());
        }
      }
      default -> {
        try (var kafka = new org.testcontainers.containers.KafkaContainer(confluent)) {
          kafka.withNetwork(network).start();
          use(kafka.getBootstrapServers());
        }
      }
    }
    network.close();
  }

  static void use(String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      System.out.println(admin.listTopics().names().get());
    }
  }
}
