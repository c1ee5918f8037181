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

    static OttlaKafkaBroker start(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
        String[] topics = Stream.of(annotation.topics()).map(placeholders).toArray(String[]::new);
        OttlaKafkaBroker broker = new OttlaKafkaBroker(annotation.count(), annotation.partitions(), topics)
                .brokerProperties(properties(annotation, placeholders))
                .adminTimeout(annotation.adminTimeout());
        if (annotation.ports().length != 1 || annotation.ports()[0] != 0) {
            broker.kafkaPorts(annotation.ports());
        }
        if (!annotation.bootstrapServersProperty().isBlank()) {
            broker.brokerListProperty(annotation.bootstrapServersProperty());
        }
        broker.afterPropertiesSet();
        return broker;
    }

    private static Map<String, String> properties(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
        Properties all = new Properties();
        String location = placeholders.apply(annotation.brokerPropertiesLocation());
        try {
            if (!location.isBlank()) {
                try (InputStream file = new DefaultResourceLoader().getResource(location).getInputStream()) {
                    all.load(file);
                }
                all.replaceAll((name, value) -> placeholders.apply((String) value));
            }
            for (String line : annotation.brokerProperties()) {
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
