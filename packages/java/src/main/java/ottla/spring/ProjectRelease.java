package ottla.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** The release of Apache Kafka that Spring's own broker is in this project. */
final class ProjectRelease {
    /** The releases that Ottla imitates, as 100 * major + minor. A newer one gets Ottla's default. */
    private static final int OLDEST = 208;
    private static final int NEWEST = 403;

    private ProjectRelease() {}

    /** Empty if Ottla needs no setting for it. */
    static Optional<String> find() {
        URL server = ProjectRelease.class.getClassLoader().getResource("kafka/server/KafkaConfig.class");
        // A project can give the client another version than the server, or have no server.
        Matcher jar = Pattern.compile("kafka_2\\.\\d+-(\\d[^/]*)\\.jar!").matcher(String.valueOf(server));
        return of(jar.find() ? jar.group(1) : clientVersion());
    }

    /** Not by AppInfoParser, which has another package in Kafka 4.4. */
    private static String clientVersion() {
        try {
            return PropertiesLoaderUtils.loadAllProperties("kafka/kafka-version.properties").getProperty("version", "");
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    static Optional<String> of(String version) {
        Matcher parts = Pattern.compile("(\\d)\\.(\\d{1,2})\\..*?(-ccs|-ce)?").matcher(version);
        if (!parts.matches()) {
            return Optional.empty();
        }
        // Confluent's 7.x is Apache Kafka 3.x, and 8.x is 4.x.
        int major = Integer.parseInt(parts.group(1)) - (parts.group(3) == null ? 0 : 4);
        int minor = Integer.parseInt(parts.group(2));
        int release = Math.max(100 * major + minor, OLDEST);
        return release > NEWEST ? Optional.empty() : Optional.of(release / 100 + "." + release % 100);
    }
}
