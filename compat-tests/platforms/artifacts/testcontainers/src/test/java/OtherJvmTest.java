import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.KafkaContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;

/** Programs without the JUnit Platform, like tests of JUnit 4, in which the classes are loaded before the switch. */
class OtherJvmTest {
    private static final DockerImageName IMAGE = DockerImageName.parse("confluentinc/cp-kafka:7.4.0");
    /** Of the engine, of an image and of a network. */
    private static final String DESCRIPTION = """
            {"Id":"1","OSType":"linux","MemTotal":1,"Version":"29.0","Created":"2026-01-01T00:00:00Z"}""";

    @TempDir
    Path home;

    static class Waiting {
        public static void main(String[] arguments) throws Exception {
            KafkaContainer kafka = new KafkaContainer(IMAGE);
            kafka.start();
            System.out.println(kafka.getMappedPort(9093));
            Thread.sleep(Long.MAX_VALUE);
        }
    }

    static class WithOthers {
        public static void main(String[] arguments) {
            for (GenericContainer<?> container : List.of(new GenericContainer<>("postgres:18"),
                    new KafkaContainer(IMAGE).withNetwork(Network.newNetwork()),
                    new GenericContainer<>("apache/kafka:3.9.0"))) {
                assertThrows(ContainerLaunchException.class, container::start);
            }
            try (KafkaContainer alone = new KafkaContainer(IMAGE)) {
                alone.start();
            }
        }
    }

    private Process start(Class<?> program, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.home=" + home, "-Djava.io.tmpdir=" + home,
                "-cp", System.getProperty("java.class.path"), program.getName());
        builder.environment().putAll(variables);
        return builder.redirectError(home.resolve("errors").toFile()).start();
    }

    private String errors() {
        try {
            return Files.readString(home.resolve("errors"));
        } catch (IOException error) {
            return error.toString();
        }
    }

    @Test
    void aKilledJvmLeavesNoBroker() throws Exception {
        // Testcontainers 1.18 loads no service before it looks for an engine.
        assumeTrue(getClass().getResource("/org/testcontainers/core/CreateContainerCmdModifier.class") != null);
        Process jvm = start(Waiting.class, Map.of());
        String port = jvm.inputReader().readLine();
        List<ProcessHandle> brokers = jvm.descendants().toList();
        jvm.destroyForcibly();
        assertFalse(port == null || brokers.isEmpty(), this::errors);
        for (ProcessHandle broker : brokers) {
            broker.onExit().get(1, TimeUnit.MINUTES);
        }
        assertThrows(IOException.class, () -> new Socket("localhost", Integer.parseInt(port)).close());
    }

    /** The engine is a mock that has each image, and refuses each container. */
    @Test
    void withAnEngineOnlyAKafkaForOtherContainersGetsTheImageWithItsRelease() throws Exception {
        List<String> created = new CopyOnWriteArrayList<>();
        HttpServer engine = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        engine.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            String request = new String(exchange.getRequestBody().readAllBytes());
            boolean isCreate = path.endsWith("/containers/create") && created.add(request);
            String answer = path.endsWith("/images/json") ? "[]" : DESCRIPTION;
            exchange.sendResponseHeaders(isCreate ? 500 : 200, 0);
            exchange.getResponseBody().write(answer.getBytes());
            exchange.close();
        });
        engine.start();
        try {
            String host = "tcp://127.0.0.1:" + engine.getAddress().getPort();
            Process jvm = start(WithOthers.class, Map.of("DOCKER_HOST", host, "TESTCONTAINERS_RYUK_DISABLED", "true"));
            assertEquals(0, jvm.waitFor(), this::errors);
        } finally {
            engine.stop(0);
        }
        assertEquals(List.of("mirror.example/postgres:18", "ottla:8.0.0", "ottla:8.0.0"),
                created.stream().map(each -> each.replaceAll(".*\"Image\":\"([^\"]+).*", "$1")).toList());
        assertFalse(created.get(0).contains("OTTLA"));
        assertTrue(created.get(1).contains("OTTLA_AS=3.4"), created.get(1));
        assertTrue(created.get(2).contains("OTTLA_AS=3.9"), created.get(2));
    }
}
