package ottla.switching;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.testcontainers.utility.TestcontainersConfiguration;

/** The settings that name an engine. Testcontainers prefers them to any strategy, so the server gets them instead. */
final class EngineSettings {
    private static final String SOURCE = "TESTCONTAINERS_DOCKERCONFIG_SOURCE";

    private EngineSettings() {}

    /** Testcontainers reads with get, and writes the user's file from the entries, which stay complete. */
    private static final class WithoutEngine extends Properties {
        private static final long serialVersionUID = 1L;
        private static final Set<Object> HIDDEN = Set.of("tc.host", "docker.host", "docker.client.strategy");

        @Override
        public Object get(Object name) {
            return HIDDEN.contains(name) ? null : super.get(name);
        }
    }

    static void hide() throws IllegalAccessException {
        TestcontainersConfiguration settings = TestcontainersConfiguration.getInstance();
        Properties properties = new WithoutEngine();
        properties.putAll(settings.getUserProperties());
        Members.set(settings, "userProperties", properties);
        Map<String, String> variables = new HashMap<>(settings.getEnvironment());
        variables.keySet().removeIf(name -> name.matches("DOCKER_HOST|(TESTCONTAINERS_)?DOCKER_CLIENT_STRATEGY"));
        // With the other value, Testcontainers reads DOCKER_HOST directly.
        variables.put(SOURCE, "auto");
        Members.set(settings, "environment", variables);
    }

    /** As Docker's variables, in Testcontainers' order: tc.host, a variable, a property of the user. */
    static Map<String, String> variables() {
        TestcontainersConfiguration settings = TestcontainersConfiguration.getInstance();
        Properties user = settings.getUserProperties();
        String source = variable(SOURCE).orElse(user.getProperty(
                "dockerconfig.source", settings.getClasspathProperties().getProperty("dockerconfig.source", "auto")));
        Map<String, String> variables = new HashMap<>();
        for (String property : List.of("docker.host", "docker.tls.verify", "docker.cert.path")) {
            String name = property.replace('.', '_').toUpperCase(Locale.ROOT);
            variable(name)
                    .or(() -> Optional.ofNullable(source.equals("auto") ? user.getProperty(property) : null))
                    .ifPresent(value -> variables.put(name, value));
        }
        // Docker takes any text for true.
        variables.computeIfPresent("DOCKER_TLS_VERIFY", (name, value) -> value.matches("(?i)1|true") ? "1" : "");
        Optional.ofNullable(user.getProperty("tc.host")).ifPresent(host -> variables.put("DOCKER_HOST", host));
        return variables;
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }
}
