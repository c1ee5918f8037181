package ottla.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;
import ottla.UncheckedReads;

/**
 * Starts and stops the {@link GlobalBroker}. JUnit loads this listener in every project, so it needs Spring only if it
 * is enabled. It is not for use in tests.
 */
public final class GlobalBrokerListener implements TestExecutionListener {
    private static final String PREFIX = "spring.kafka.embedded.";
    private static final String OF_SPRING = "spring.kafka.global.embedded.enabled";
    private static final String ENABLED = "ottla.global.embedded.enabled";
    private static final String REGISTRY = "ottla.global.embedded.schema-registry";
    /** Missing in the old launcher of Maven Surefire 2, which Spring Boot 3.0 uses. */
    private static final String PARAMETERS = "getConfigurationParameters";

    private OttlaKafkaBroker own;
    private boolean hasFailed;

    /** Created by JUnit. */
    public GlobalBrokerListener() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        try {
            if (Stream.of(TestPlan.class.getMethods()).anyMatch(it -> it.getName().equals(PARAMETERS))) {
                startIfEnabled(plan.getConfigurationParameters());
            } else {
                refuseIfEnabled();
            }
        } catch (RuntimeException | LinkageError error) {
            // JUnit only logs it, and the application would use the address in its own properties.
            hasFailed = true;
            GlobalState.failure = error;
            UncheckedReads.keep(GlobalState.notStarted());
            throw error;
        }
    }

    private static void refuseIfEnabled() {
        Properties parameters = new Properties();
        try (InputStream file = GlobalBrokerListener.class.getResourceAsStream("/junit-platform.properties")) {
            if (file != null) {
                parameters.load(file);
            }
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
        if (Boolean.parseBoolean(System.getProperty(ENABLED, parameters.getProperty(ENABLED, "")).trim())) {
            throw new IllegalStateException(ENABLED + " needs version 3 of maven-surefire-plugin");
        }
    }

    private void startIfEnabled(ConfigurationParameters parameters) {
        boolean isEnabled = isOn(parameters, ENABLED);
        if (parameters.getBoolean(OF_SPRING).orElse(false)) {
            // Spring's own listener cannot be turned off from here, but it starts nothing without Apache Kafka.
            if (!hasClass("kafka/server/KafkaConfig")) {
                isEnabled |= hasClass("org/springframework/kafka/test/EmbeddedKafkaBroker");
            } else if (isEnabled) {
                Warnings.warn(OF_SPRING + " starts Apache Kafka too, and tests may get either broker: remove it");
            }
        }
        if (isEnabled) {
            SpringKafkaVersion.check();
            own = start(parameters);
            GlobalState.running = own;
        }
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        if (hasFailed) {
            hasFailed = false;
            GlobalState.failure = null;
        }
        if (own != null) {
            OttlaKafkaBroker started = own;
            own = null;
            try {
                // Clients that close after their broker wait for a timeout.
                while (!GlobalState.CONTEXTS.isEmpty()) {
                    GlobalState.CONTEXTS.remove().close();
                }
            } finally {
                GlobalState.running = null;
                started.destroy();
            }
        }
    }

    private static OttlaKafkaBroker start(ConfigurationParameters parameters) {
        for (String name : parameters.keySet()) {
            if (name.startsWith("ottla.global.") && !name.equals(ENABLED) && !name.equals(REGISTRY)) {
                throw new IllegalArgumentException("there is no " + name + ", only " + ENABLED + " and " + REGISTRY);
            }
        }
        String location = parameters.get(PREFIX + "broker.properties.location").orElse("");
        OttlaKafkaBroker broker = new OttlaKafkaBroker(
                        list(parameters, "count").mapToInt(Integer::parseInt).findFirst().orElse(1),
                        list(parameters, "partitions").mapToInt(Integer::parseInt).findFirst().orElse(2),
                        list(parameters, "topics").toArray(String[]::new))
                .brokerProperties(AnnotatedBroker.properties(location, new String[0], UnaryOperator.identity()));
        int[] ports = list(parameters, "ports").mapToInt(Integer::parseInt).toArray();
        if (ports.length > 1 || ports.length == 1 && ports[0] != 0) {
            broker.kafkaPorts(ports);
        }
        if (isOn(parameters, REGISTRY)) {
            broker.schemaRegistry();
        }
        if (!parameters.getBoolean(PREFIX + "kraft").orElse(true)) {
            Warnings.warn(PREFIX + "kraft has no effect: there is no ZooKeeper");
        }
        parameters.get("spring.embedded.kafka.brokers.property").ifPresent(broker::brokerListProperty);
        broker.afterPropertiesSet();
        return broker;
    }

    /** JUnit would take any text but "true" for false. */
    private static boolean isOn(ConfigurationParameters parameters, String name) {
        String text = parameters.get(name).orElse("false").trim();
        if (!text.matches("(?i)true|false")) {
            throw new IllegalArgumentException(name + " must be true or false, not " + text);
        }
        return Boolean.parseBoolean(text);
    }

    private static Stream<String> list(ConfigurationParameters parameters, String name) {
        String text = parameters.get(PREFIX + name).orElse("");
        return Stream.of(text.split(",")).map(String::trim).filter(each -> !each.isEmpty());
    }

    private static boolean hasClass(String path) {
        return GlobalBrokerListener.class.getClassLoader().getResource(path + ".class") != null;
    }
}
