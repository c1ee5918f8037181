package ottla.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.core.io.DefaultResourceLoader;

/** Starts the broker that an annotation describes. */
final class AnnotatedBroker {
    private AnnotatedBroker() {}

    /** The context is null for a class without one. */
    static OttlaKafkaBroker start(EmbeddedKafka annotation, UnaryOperator<String> placeholders, CachedContext context) {
        SpringKafkaVersion.check();
        warnOfIgnored(annotation);
        String location = annotation.brokerPropertiesLocation();
        String[] topics = Stream.of(annotation.topics()).map(placeholders).toArray(String[]::new);
        OttlaKafkaBroker broker = new OttlaKafkaBroker(annotation.count(), annotation.partitions(), topics)
                .brokerProperties(properties(location, annotation.brokerProperties(), placeholders))
                .adminTimeout(annotation.adminTimeout());
        if (annotation.ports().length != 1 || annotation.ports()[0] != 0) {
            broker.kafkaPorts(annotation.ports());
        }
        if (!annotation.bootstrapServersProperty().isBlank()) {
            broker.brokerListProperty(annotation.bootstrapServersProperty());
        }
        if (annotation.schemaRegistry()) {
            broker.schemaRegistry();
        }
        broker.belongsToAnnotation(context);
        broker.afterPropertiesSet();
        return broker;
    }

    private static void warnOfIgnored(EmbeddedKafka annotation) {
        Map.of("kraft", !annotation.kraft(),
                        "zookeeperPort", annotation.zookeeperPort() != 0,
                        "zkConnectionTimeout", annotation.zkConnectionTimeout() != 0,
                        "zkSessionTimeout", annotation.zkSessionTimeout() != 0,
                        "controlledShutdown", annotation.controlledShutdown())
                .forEach((name, isSet) -> {
                    if (isSet) {
                        Warnings.warn(name + " of @EmbeddedKafka has no effect: it is for a broker with ZooKeeper");
                    }
                });
    }

    /** The lines take precedence over the file, whose name can be empty. */
    static Map<String, String> properties(String fileName, String[] lines, UnaryOperator<String> placeholders) {
        Properties all = new Properties();
        String location = placeholders.apply(fileName);
        try {
            if (!location.isBlank()) {
                try (InputStream file = new DefaultResourceLoader().getResource(location).getInputStream()) {
                    all.load(file);
                }
                all.replaceAll((name, value) -> placeholders.apply((String) value));
            }
            for (String line : lines) {
                all.load(new StringReader(placeholders.apply(line)));
            }
        } catch (IOException error) {
            throw new UncheckedIOException("cannot read the broker properties in " + location, error);
        }
        Map<String, String> properties = new HashMap<>();
        all.forEach((name, value) -> properties.put((String) name, (String) value));
        return properties;
    }
}
