import static org.junit.jupiter.api.Assertions.fail;

import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.KafkaContainer;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.utility.DockerImageName;

@Testcontainers(disabledWithoutDocker = true)
class WithPostgresTest {
    static class Database {
        static GenericContainer<?> create() {
            return new GenericContainer<>("postgres:18");
        }
    }

    @Container
    final KafkaContainer kafka = new KafkaContainer(DockerImageName.parse("confluentinc/cp-kafka:7.4.0"));

    @Test
    void isSkippedAsBefore() {
        fail("there is no engine for " + Database.create().getClass());
    }
}
