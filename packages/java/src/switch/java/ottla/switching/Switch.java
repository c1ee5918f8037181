package ottla.switching;

/** Puts Ottla in the place of Spring's embedded broker. For Testcontainers, {@link OttlaStrategy} does that. */
final class Switch {
    static final String WAY_BACK = "-Dottla.switch=off runs the tests on Apache Kafka";
    /** The result of a hook that lets the original method run. It is compared by identity. */
    static final String PROCEED = "ottla-switch: proceed";
    private static final String PROPERTY = "ottla.switch";
    private static final String SPRING = "org/springframework/kafka/test/EmbeddedKafka";
    private static final String JUPITER = "org/testcontainers/junit/jupiter/";

    private static volatile boolean hasBegun;
    private static RuntimeException failure;

    private Switch() {}

    /** The hooks ask again, because Maven sets the property only after the start of the JVM. */
    static boolean isOn() {
        String value = System.getProperty(PROPERTY, "on").trim();
        if (!value.matches("on|off|true|false")) {
            throw new IllegalArgumentException(PROPERTY + " must be on or off, not \"" + value + "\"");
        }
        return value.matches("on|true");
    }

    static boolean hasBegun() {
        return hasBegun;
    }

    /** After a failure, each call throws it, so that no test passes on Apache Kafka unnoticed. */
    static synchronized void apply() {
        if (!hasBegun && isOn()) {
            hasBegun = true;
            try {
                patchSpring();
                patchDockerConditions();
            } catch (RuntimeException error) {
                failure = error;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static void patchSpring() {
        Patches patches = new Patches("SpringClasses", SpringClasses.METHODS);
        // EmbeddedKafkaBroker is a class in Spring Kafka 3.0, and later the interface of the other two.
        if (hasClass(SPRING + "KraftBroker")) {
            patchIfPresent(patches, SPRING + "KraftBroker", SPRING + "Broker");
            patchIfPresent(patches, SPRING + "ZKBroker", SPRING + "Broker");
        } else {
            patchIfPresent(patches, SPRING + "Broker", SPRING + "Broker$EmbeddedZookeeper");
        }
    }

    private static void patchDockerConditions() {
        Patches conditions = new Patches("DockerCondition", "evaluateExecutionCondition|isDockerAvailable");
        patchIfPresent(conditions, JUPITER + "TestcontainersExtension", JUPITER + "Container");
        patchIfPresent(conditions, JUPITER + "EnabledIfDockerAvailableCondition", JUPITER + "Container");
    }

    private static void patchIfPresent(Patches patches, String name, String neighbour) {
        if (hasClass(name)) {
            patches.apply(name, neighbour);
        }
    }

    static boolean hasClass(String path) {
        return Switch.class.getClassLoader().getResource(path + ".class") != null;
    }

    static RuntimeException refusal(String what) {
        return new UnsupportedOperationException("ottla-switch cannot honour " + what + "; " + WAY_BACK);
    }
}
