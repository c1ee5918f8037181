package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectReleaseTest {
    @ParameterizedTest
    @CsvSource({"3.9.1,3.9", "4.1.0-SNAPSHOT,4.1", "7.5.3-ccs,3.5", "8.0.0-ce,4.0", "2.6.0,2.8", "4.4.0,", "unknown,"})
    void theVersionOfAJarNamesTheRelease(String version, String release) {
        assertEquals(release, ProjectRelease.of(version).orElse(null));
    }
}
