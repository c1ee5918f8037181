package ottla.switching;

/** Puts Ottla in the place of Spring's embedded broker and of Testcontainers' Kafka images. */
final class Switch {
    static final String WAY_BACK = "-Dottla.switch=off runs the tests on Apache Kafka";
    private static final String PROPERTY = "ottla.switch";

    private static boolean isApplied;
    private static RuntimeException failure;

    private Switch() {}

    static boolean isOn() {
        String value = System.getProperty(PROPERTY, "on").trim();
        if (!value.matches("on|off|true|false")) {
            throw new IllegalArgumentException(PROPERTY + " must be on or off, not \"" + value + "\"");
        }
        return value.matches("on|true");
    }

    /** After a failure, each call throws it, so that no test passes on Apache Kafka unnoticed. */
    static synchronized void apply() {
        if (!isApplied && isOn()) {
            isApplied = true;
            try {
                if (hasClass("org/springframework/kafka/test/EmbeddedKafkaBroker")) {
                    SpringClasses.replace();
                }
                if (hasClass("org/testcontainers/utility/ImageNameSubstitutor")) {
                    KafkaImages.install();
                }
            } catch (RuntimeException error) {
                failure = error;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    static boolean hasClass(String path) {
        return Switch.class.getClassLoader().getResource(path + ".class") != null;
    }
}
