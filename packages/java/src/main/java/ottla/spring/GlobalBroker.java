package ottla.spring;

/**
 * One broker for all tests of a run, with {@code ottla.global.embedded.enabled=true} and Spring's parameters {@code
 * spring.kafka.embedded.*}.
 */
// It is not the listener itself, because most projects compile without JUnit's launcher.
public final class GlobalBroker {
    private GlobalBroker() {}

    /** For topics, records, waits and faults. */
    public static OttlaKafkaBroker get() {
        GlobalState.checkNotFailed();
        if (GlobalState.running == null) {
            throw new IllegalStateException("there is no global broker: set ottla.global.embedded.enabled=true in "
                    + "junit-platform.properties");
        }
        return GlobalState.running;
    }
}
