package ottla;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Gives the name of the running test to the brokers, for the findings of {@code ottla run}. It needs no JUnit. */
final class TestNames {
    static final String UNKNOWN = "";
    private static final Set<Ottla> FOLLOWERS = ConcurrentHashMap.newKeySet();

    private static String current = UNKNOWN;
    private static Consumer<String> listener = name -> {};

    private TestNames() {}

    static synchronized String current() {
        return current;
    }

    /** For the brokers of containers, which have no object in this JVM. */
    static synchronized void listen(Consumer<String> onChange) {
        listener = onChange;
    }

    static synchronized void follow(Ottla broker) {
        FOLLOWERS.add(broker);
        if (!current.equals(UNKNOWN)) {
            tell(broker);
        }
    }

    /** For a broker that is closed, or whose extension knows its test also among parallel ones. */
    static void unfollow(Ottla broker) {
        FOLLOWERS.remove(broker);
    }

    static synchronized void set(String name) {
        if (!name.equals(current)) {
            current = name;
            FOLLOWERS.forEach(TestNames::tell);
            listener.accept(name);
        }
    }

    private static void tell(Ottla broker) {
        try {
            broker.nameTest(current);
        } catch (OttlaException ended) {
            // The test that uses this broker gets the error from its next call.
            unfollow(broker);
        }
    }
}
