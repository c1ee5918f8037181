import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;

class ImagesTest {
    /** The team's own substitutor, which testcontainers.properties names. */
    public static class Mirror extends ImageNameSubstitutor {
        @Override
        public DockerImageName apply(DockerImageName original) {
            return original.withRegistry("mirror.example");
        }

        @Override
        protected String getDescription() {
            return "mirror";
        }
    }

    /** For its default image, the switch would ask Docker. */
    @BeforeAll
    static void nameAnImage() {
        System.setProperty("ottla.image", "team/ottla:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"apache/kafka:3.9.0", "apache/kafka-native:4.0.0", "confluentinc/cp-kafka:7.6.1"})
    void imagesOfKafkaAreReplacedUnlessTheSwitchIsOff(String image) {
        boolean isOff = "off".equals(System.getProperty("ottla.switch"));
        assertEquals(isOff ? "mirror.example/" + image : "team/ottla:1", substituted(image));
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres:15", "confluentinc/cp-kafka-connect:7.6.1"})
    void otherImagesAreAsTheTeamsSubstitutorMakesThem(String image) {
        assertEquals("mirror.example/" + image, substituted(image));
    }

    private static String substituted(String image) {
        return ImageNameSubstitutor.instance().apply(DockerImageName.parse(image)).asCanonicalNameString();
    }
}
