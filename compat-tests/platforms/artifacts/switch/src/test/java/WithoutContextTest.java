import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

@EmbeddedKafka
class WithoutContextTest {
    private static final String PACKAGE = "org.springframework.kafka.test.";
    private static final boolean IS_KAFKA_3 = ClassUtils.isPresent("kafka.server.KafkaServer", null);
    private static final boolean HAS_KRAFT = EmbeddedKafkaBroker.class.isInterface();

    /** Like a test of JUnit 4 without a context: no hook runs before the broker's class is loaded. */
    public static void main(String[] arguments) throws Exception {
        EmbeddedKafkaBroker broker = newBroker(HAS_KRAFT, 1);
        broker.afterPropertiesSet();
        System.out.println(Thread.getAllStackTraces().keySet().toString().contains("data-plane") ? "Kafka" : "Ottla");
        broker.destroy();
    }

    @Test
    void topicsHaveTheRulesOfTheProjectsRelease(EmbeddedKafkaBroker broker) {
        NewTopic small = new NewTopic("prices", 1, (short) 1).configs(Map.of("segment.bytes", "4096"));
        assertThat(broker.addTopicsWithResults(small).get("prices") == null).isEqualTo(IS_KAFKA_3);
    }

    @Test
    void aBrokerPropertyChoosesAnotherRelease() throws Exception {
        NewTopic small = new NewTopic("prices", 1, (short) 1).configs(Map.of("segment.bytes", "4096"));
        EmbeddedKafkaBroker broker = newBroker(HAS_KRAFT, 1);
        broker.brokerProperties(Map.of("ottla.as", IS_KAFKA_3 ? "4.0" : "3.9")).afterPropertiesSet();
        Exception failure = broker.addTopicsWithResults(small).get("prices");
        broker.destroy();
        assertThat(failure != null).isEqualTo(IS_KAFKA_3);
    }

    @Test
    void theGlobalBrokerHasItsTopicsAndTheNodeIdOfSprings() throws Exception {
        // Spring's listener needs a newer launcher than that of Spring Boot 3.0.
        assumeTrue(HAS_KRAFT);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", System.getProperty("global.brokers")))) {
            assertThat(admin.listTopics().names().get()).containsExactly("global");
            assertThat(admin.describeCluster().nodes().get()).map(Node::id).containsExactly(0);
        }
    }

    @Test
    void brokersTakePortsWithGaps() throws Exception {
        int[] ports;
        try (var one = new ServerSocket(0); var other = new ServerSocket(0)) {
            ports = new int[] {
                Math.max(one.getLocalPort(), other.getLocalPort()), Math.min(one.getLocalPort(), other.getLocalPort()),
            };
        }
        EmbeddedKafkaBroker broker = newBroker(!IS_KAFKA_3, 2, "orders").kafkaPorts(ports);
        broker.afterPropertiesSet();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
            assertThat(admin.describeCluster().nodes().get()).map(Node::port).containsOnly(ports[0], ports[1]);
            assertThat(admin.listTopics().names().get()).containsExactly("orders");
        } finally {
            broker.destroy();
        }
        new ServerSocket(ports[0]).close();
    }

    @Test
    void inKraftModeABusyPortIsNoFailure() throws Exception {
        assumeTrue(HAS_KRAFT);
        try (var busy = new ServerSocket(0)) {
            EmbeddedKafkaBroker broker = newBroker(true, 1).kafkaPorts(busy.getLocalPort());
            broker.afterPropertiesSet();
            String addresses = broker.getBrokersAsString();
            broker.destroy();
            assertThat(addresses).doesNotEndWith(":" + busy.getLocalPort());
        }
    }

    @Test
    void aPortForZooKeeperIsRefused() throws Exception {
        assumeTrue(IS_KAFKA_3);
        EmbeddedKafkaBroker broker = newBroker(false, 1);
        ReflectionTestUtils.invokeMethod(broker, "zkPort", 2181);
        assertThatThrownBy(broker::afterPropertiesSet).hasMessageContaining("zookeeperPort");
    }

    @Test
    void theObjectsOfTheServerAreRefused(EmbeddedKafkaBroker broker) {
        String method = ClassUtils.hasMethod(broker.getClass(), "getCluster") ? "getCluster" : "getKafkaServers";
        assertThatThrownBy(() -> ReflectionTestUtils.invokeMethod(broker, method))
                .hasMessageContainingAll(method, "-Dottla.switch=off");
    }

    @Test
    void theSwitchTakesHoldWithoutTheJUnitPlatform() throws Exception {
        String java = ProcessHandle.current().info().command().orElseThrow();
        String classPath = System.getProperty("java.class.path");
        Process late = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, getClass().getName())
                .redirectErrorStream(true).start();
        assertThat(late.inputReader().lines()).contains("Ottla");
    }

    @Test
    void aReplicaAssignmentHasTheNodeIdsOfSprings() throws Exception {
        EmbeddedKafkaBroker broker = newBroker(HAS_KRAFT, 2);
        broker.afterPropertiesSet();
        try {
            NewTopic assigned = new NewTopic("orders", Map.of(0, List.of(0, 1)));
            assertThat(broker.addTopicsWithResults(assigned).get("orders")).isNull();
        } finally {
            broker.destroy();
        }
    }

    @Test
    void theUsersComeFromTheJaasFileOfTheJvm(@TempDir Path folder) throws Exception {
        // The client of Spring Boot 3.0 cannot sign in on Java 25.
        assumeTrue(HAS_KRAFT);
        String module = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
        Path file = Files.writeString(folder.resolve("my users"), "KafkaServer {" + module + "user_shop=\"tea\";};");
        System.setProperty("java.security.auth.login.config", file.toString());
        EmbeddedKafkaBroker broker = newBroker(HAS_KRAFT, 1).brokerProperties(Map.of(
                "listeners", "SASL_PLAINTEXT://localhost:0,PLAINTEXT://localhost:0", "sasl.enabled.mechanisms", "PLAIN"));
        broker.afterPropertiesSet();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString(),
                "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", module + "username=\"shop\" password=\"tea\";"))) {
            assertThat(admin.listTopics().names().get()).isEmpty();
        } finally {
            System.clearProperty("java.security.auth.login.config");
            broker.destroy();
        }
    }

    /** By reflection, because the classes differ between the releases of Spring Kafka. */
    private static EmbeddedKafkaBroker newBroker(boolean isKraft, int count, String... topics) throws Exception {
        String name = isKraft ? "EmbeddedKafkaKraftBroker" : HAS_KRAFT ? "EmbeddedKafkaZKBroker" : "EmbeddedKafkaBroker";
        Class<?> second = isKraft ? int.class : boolean.class;
        var constructor = Class.forName(PACKAGE + name).getConstructor(int.class, second, String[].class);
        return (EmbeddedKafkaBroker) BeanUtils.instantiateClass(constructor, count, isKraft ? 1 : false, topics);
    }
}
