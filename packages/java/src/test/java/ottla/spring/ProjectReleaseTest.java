package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectReleaseTest {
    @ParameterizedTest
    @CsvSource({"3.9.1,3.9", "4.1.0-SNAPSHOT,4.1", "7.5.3-ccs,3.5", "8.0.0-ce,4.0", "2.6.0,2.8", "4.4.0,", "unknown,"})
    void theVersionOfAJarNamesTheRelease(String version, String release) {
        assertEquals(release, ProjectRelease.of(version).orElse(null));
    }

    @Test
    void theBrokerHasTheRulesOfTheProjectsReleaseUnlessAPropertyNamesAnother() {
        assertNull(failureOfSmallSegments(Map.of()));
        assertNotNull(failureOfSmallSegments(Map.of("ottla.as", "4.0")));
    }

    private static Exception failureOfSmallSegments(Map<String, String> properties) {
        OttlaKafkaBroker broker = new OttlaKafkaBroker(1, 1).brokerProperties(properties);
        broker.afterPropertiesSet();
        try {
            NewTopic small = new NewTopic("prices", 1, (short) 1).configs(Map.of("segment.bytes", "4096"));
            return broker.addTopicsWithResults(small).get("prices");
        } finally {
            broker.destroy();
        }
    }
}
