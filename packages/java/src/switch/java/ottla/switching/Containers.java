package ottla.switching;

import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;
import ottla.ComposeService;

/**
 * The hooks of Testcontainers' classes. A Kafka runs on the host, or else in Ottla's image; other containers proceed.
 * It is not for use in tests.
 */
public final class Containers {
    static final String METHODS = "start|tryStart|stop|getDockerImageName|getHost|getMappedPort|isRunning|isCreated"
            + "|getLogs|followOutput|execInContainer(WithUser)?|copyFileToContainer";
    private static final String CLASSES =
            "org\\.testcontainers\\.((containers\\.|kafka\\.(Confluent)?)Kafka|redpanda\\.Redpanda)Container";
    /** The tag that the manual uses, because some modules of Testcontainers compare it with Confluent's versions. */
    private static final String BUILT_IMAGE = "ottla:8.0.0";
    /** A mirror puts its own path in front. */
    private static final String REPLACED = "(.*/)?(apache/kafka(-native)?|confluentinc/cp-kafka)";
    private static final String OTHER = ".*/(kafka|cp-server|confluent-local|redpanda)([:@].*)?";
    /** Has the name of the image that Ottla's has replaced. */
    private static final String LABEL = "ottla.replaces";

    private Containers() {}

    public static Object intercept(Object target, String method, Object[] arguments) throws Throwable {
        if (!(target instanceof GenericContainer<?> container) || !Switch.isOn()) {
            return Switch.PROCEED;
        }
        // A switch that the search for an engine has applied has missed start().
        if (method.matches("start|tryStart") && isUndecided(container) && container.getContainerId() == null) {
            decide(container, method.equals("tryStart"));
        }
        HostContainer onHost = HostContainer.of(container);
        if (onHost != null) {
            return onHost.intercept(method, arguments);
        }
        if (method.equals("tryStart") && !isUndecided(container)) {
            setRelease(container);
        }
        // Testcontainers would ask an engine, and pull the image.
        if (method.equals("getDockerImageName") && isUndecided(container) && isKafka(container)) {
            return imageOf(container).asCanonicalNameString();
        }
        boolean willBeOnHost = method.equals("getHost") && isKafkaClass(container.getClass()) && !isShared(container);
        return willBeOnHost ? HostContainer.HOST : Switch.PROCEED;
    }

    static boolean isKafkaClass(Class<?> type) {
        return Members.hierarchy(type).anyMatch(each -> each.getName().matches(CLASSES));
    }

    static boolean isRedpanda(GenericContainer<?> container) {
        return Members.hierarchy(container.getClass()).anyMatch(each -> each.getName().endsWith(".RedpandaContainer"));
    }

    private static boolean isUndecided(GenericContainer<?> container) {
        return HostContainer.of(container) == null && !container.getLabels().containsKey(LABEL);
    }

    private static boolean isKafka(GenericContainer<?> container) throws IllegalAccessException {
        DockerImageName image = imageOf(container);
        return image != null && (isKafkaClass(container.getClass()) || isKafka(image));
    }

    private static boolean isKafka(DockerImageName image) {
        return image.getRepository().matches(REPLACED);
    }

    /** Null for an image that is still to be built. */
    private static DockerImageName imageOf(GenericContainer<?> container) throws IllegalAccessException {
        Object name = Members.get(Members.get(container, "image"), "imageNameFuture");
        return name instanceof CompletableFuture<?> known ? (DockerImageName) known.getNow(null) : null;
    }

    private static void decide(GenericContainer<?> container, boolean isFinal) throws Exception {
        DockerImageName image = imageOf(container);
        // The team's substitutor can turn a short name into Kafka's.
        if (image == null || !isKafka(container) && !isKafka(ImageNameSubstitutor.instance().apply(image))) {
            if (isFinal && (isKafkaClass(container.getClass()) || String.valueOf(image).matches(OTHER))) {
                Switch.log(Level.WARNING, "ottla-switch does not replace " + (image == null ? "a built image" : image));
            }
            return;
        }
        checkModule();
        // Without an engine, there is no other container that could need this one.
        if (isKafkaClass(container.getClass())
                && !(isShared(container) && DockerClientFactory.instance().isDockerAvailable())) {
            HostContainer.adopt(container, image.asCanonicalNameString());
        } else if (!DockerClientFactory.instance().isDockerAvailable()) {
            throw Switch.refusal("a GenericContainer of " + image + " without Docker: use a KafkaContainer");
        } else if (isRedpanda(container)) {
            throw Switch.refusal("withNetwork or withListener of a RedpandaContainer: use a KafkaContainer");
        } else {
            useImage(container, image.asCanonicalNameString());
        }
    }

    /** Whether other containers are meant to reach it. */
    private static boolean isShared(GenericContainer<?> container) throws IllegalAccessException {
        Object definition = Members.optional(container, "containerDef");
        return container.getNetwork() != null || container.getNetworkMode() != null
                || hasElements(Members.optional(container, "listeners"))
                || hasElements(Members.optional(container, "listenersValueSupplier"))
                || definition != null && hasElements(Members.optional(definition, "listeners"));
    }

    private static boolean hasElements(Object value) {
        return value instanceof Collection<?> all && !all.isEmpty() || value instanceof Map<?, ?> map && !map.isEmpty();
    }

    private static void useImage(GenericContainer<?> container, String original) throws IllegalAccessException {
        String image = System.getProperty("ottla.image", BUILT_IMAGE);
        try {
            // Testcontainers would try to pull it, but no registry has it.
            if (image.equals(BUILT_IMAGE)) {
                DockerClientFactory.instance().client().inspectImageCmd(image).exec();
            }
        } catch (NotFoundException missing) {
            throw new IllegalStateException("with withNetwork, withListener or a GenericContainer, ottla-switch"
                    + " replaces " + original + " with " + image + ", which Docker does not have. Build it in a clone"
                    + " of Ottla: docker build -t " + image + " .");
        }
        RemoteDockerImage replacement = new RemoteDockerImage(DockerImageName.parse(image));
        Members.set(container, "image", replacement.withImageNameSubstitutor(ImageNameSubstitutor.noop()));
        container.withLabel(LABEL, original);
        Switch.log(Level.INFO, original + " is " + image + ", by ottla-switch");
    }

    /** Not earlier, because configure() tells whether the broker has ZooKeeper, which matters for the tag latest. */
    private static void setRelease(GenericContainer<?> container) throws IOException, InterruptedException {
        Map<String, String> variables = container.getEnvMap();
        if (!variables.containsKey("OTTLA_AS")) {
            String image = container.getLabels().get(LABEL);
            container.withEnv("OTTLA_AS", ComposeService.release(image, variables.get("KAFKA_ZOOKEEPER_CONNECT")));
        }
    }

    /** Older releases change advertised.listeners of the running broker, which only Kafka with ZooKeeper allows. */
    private static void checkModule() throws IOException {
        String name = "/org/testcontainers/containers/KafkaContainer.class";
        try (InputStream code = Containers.class.getResourceAsStream(name)) {
            if (code != null && new String(code.readAllBytes(), StandardCharsets.ISO_8859_1).contains("--add-config")) {
                throw Switch.refusal("org.testcontainers:kafka before 1.18");
            }
        }
    }
}
