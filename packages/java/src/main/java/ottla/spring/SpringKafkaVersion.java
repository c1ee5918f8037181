package ottla.spring;

import org.springframework.util.ClassUtils;

/** Refuses a class path on which {@link OttlaKafkaBroker} cannot be loaded. */
final class SpringKafkaVersion {
    private static final String BROKER = "org.springframework.kafka.test.EmbeddedKafkaBroker";

    private SpringKafkaVersion() {}

    static void check() {
        ClassLoader loader = SpringKafkaVersion.class.getClassLoader();
        // Before 3.1, it is a class that needs Apache Kafka's broker.
        if (!ClassUtils.isPresent(BROKER, loader) || !ClassUtils.resolveClassName(BROKER, loader).isInterface()) {
            throw new IllegalStateException("ottla.spring needs spring-kafka-test 3.1 or newer. "
                    + "Before Spring Boot 3.2, keep Spring's annotation, and add the dependency ottla:ottla-switch");
        }
    }
}
