import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.KafkaContainer;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.TestcontainersConfiguration;

/** Programs without the JUnit Platform, like tests of JUnit 4. */
class OtherJvmTest {
    private static final DockerImageName IMAGE = DockerImageName.parse("confluentinc/cp-kafka:7.4.0");
    /** Of the engine and of an image. */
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
            assertThrows(ContainerLaunchException.class, new GenericContainer<>("postgres:18")::start);
            try (KafkaContainer kafka = new KafkaContainer(IMAGE)) {
                kafka.start();
            }
            TestcontainersConfiguration.getInstance().updateUserConfig("pull.timeout", "60");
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

    /** The engine is a mock that has each image, and refuses each container. DOCKER_HOST names a missing one. */
    @ParameterizedTest
    @ValueSource(strings = {"tc.host", "docker.host"})
    void theEngineOfTheUsersFileGetsOnlyOtherContainersAndStaysInTheFile(String property) throws Exception {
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
        Map<String, String> settings = Map.of(
                property, "tcp://127.0.0.1:" + engine.getAddress().getPort(),
                "docker.client.strategy", "org.testcontainers.dockerclient.UnixSocketClientProviderStrategy");
        Properties user = new Properties();
        user.putAll(settings);
        Path file = home.resolve(".testcontainers.properties");
        try (var text = Files.newBufferedWriter(file)) {
            user.store(text, null);
            String variable = property.equals("tc.host") ? System.getenv("DOCKER_HOST") : "";
            Process jvm = start(WithOthers.class, Map.of("DOCKER_HOST", variable, "TESTCONTAINERS_RYUK_DISABLED", "true"));
            assertEquals(0, jvm.waitFor(), this::errors);
        } finally {
            engine.stop(0);
        }
        assertEquals(List.of("mirror.example/postgres:18"),
                created.stream().map(each -> each.replaceAll(".*\"Image\":\"([^\"]+).*", "$1")).toList());
        Properties written = new Properties();
        written.load(new StringReader(Files.readString(file)));
        user.put("pull.timeout", "60");
        assertEquals(user, written);
    }
}
