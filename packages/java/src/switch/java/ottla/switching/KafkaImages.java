package ottla.switching;

import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;

/** Gives Testcontainers Ottla's image for Kafka's. All other names are as the team's own substitutor makes them. */
public final class KafkaImages extends ImageNameSubstitutor {
    /** The tag that the manual uses, because some modules of Testcontainers compare it with Confluent's versions. */
    private static final String BUILT_IMAGE = "ottla:8.0.0";
    /** A mirror puts its own path in front. */
    private static final String KAFKA = "(.*/)?(apache/kafka|apache/kafka-native|confluentinc/cp-kafka)";

    private final UnaryOperator<DockerImageName> ofTeam;

    /** As a service, for tests that run without {@link Hooks}. Testcontainers loads only the first service. */
    public KafkaImages() {
        ofTeam = ServiceLoader.load(ImageNameSubstitutor.class).stream()
                .filter(service -> service.type() != KafkaImages.class)
                .findFirst()
                .<UnaryOperator<DockerImageName>>map(service -> service.get()::apply)
                .orElse(UnaryOperator.identity());
    }

    private KafkaImages(UnaryOperator<DockerImageName> ofTeam) {
        this.ofTeam = ofTeam;
    }

    /** Testcontainers ignores the service in older releases, and if the team has configured a substitutor. */
    static void install() {
        setInstance(new KafkaImages(name -> Configured.INSTANCE.apply(name)));
    }

    /** Loaded at the first container, because a test can change the configuration before that. */
    private static final class Configured {
        static final ImageNameSubstitutor INSTANCE;

        static {
            // The lock of instance().
            synchronized (ImageNameSubstitutor.class) {
                ImageNameSubstitutor installed = instance();
                setInstance(null);
                try {
                    INSTANCE = instance();
                } finally {
                    setInstance(installed);
                }
            }
        }
    }

    private static void setInstance(ImageNameSubstitutor substitutor) {
        try {
            Field instance = ImageNameSubstitutor.class.getDeclaredField("instance");
            instance.setAccessible(true);
            instance.set(null, substitutor);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException(
                    "ottla-switch cannot replace images in this release of Testcontainers; " + Switch.WAY_BACK, error);
        }
    }

    @Override
    public DockerImageName apply(DockerImageName original) {
        DockerImageName chosen = ofTeam.apply(original);
        if (!Switch.isOn() || !original.getRepository().matches(KAFKA) && !chosen.getRepository().matches(KAFKA)) {
            return chosen;
        }
        checkModule();
        String image = System.getProperty("ottla.image", BUILT_IMAGE);
        if (image.equals(BUILT_IMAGE)) {
            checkIsBuilt(original);
        }
        return DockerImageName.parse(image).asCompatibleSubstituteFor(original);
    }

    /** Older releases change advertised.listeners of the running broker, which only Kafka with ZooKeeper allows. */
    private static void checkModule() {
        String name = "/org/testcontainers/containers/KafkaContainer.class";
        try (InputStream code = KafkaImages.class.getResourceAsStream(name)) {
            if (code != null && new String(code.readAllBytes(), StandardCharsets.ISO_8859_1).contains("--add-config")) {
                throw new IllegalStateException(
                        "Ottla's image needs org.testcontainers:kafka 1.18 or newer; " + Switch.WAY_BACK);
            }
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Testcontainers would try to pull it, but no registry has it. */
    private static void checkIsBuilt(DockerImageName original) {
        try {
            DockerClientFactory.instance().client().inspectImageCmd(BUILT_IMAGE).exec();
        } catch (NotFoundException missing) {
            throw new IllegalStateException("ottla-switch replaces " + original.asCanonicalNameString() + " with "
                    + BUILT_IMAGE + ", which Docker does not have. Build it in a clone of Ottla: docker build -t "
                    + BUILT_IMAGE + " .");
        }
    }

    @Override
    protected String getDescription() {
        return "ottla-switch";
    }
}
