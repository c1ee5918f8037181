package ottla;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Gives each test class of one broker its own state: that of its enclosing class, and what its {@code @BeforeAll}
 * methods have added. A class is named by its unique id in JUnit. The caller lets only one thread use this at a time.
 */
final class SharedState {
    private final Supplier<Ottla> broker;
    private final Map<String, Ottla.Snapshot> saved = new HashMap<>();
    /** The class whose state the broker has. */
    private String current;

    SharedState(Supplier<Ottla> broker, String outermost) {
        this.broker = broker;
        current = outermost;
    }

    /** The id of the enclosing node; empty for the engine. JUnit encodes the slashes within a segment. */
    static String parentOf(String id) {
        return id.substring(0, Math.max(id.lastIndexOf('/'), 0));
    }

    /** Gives the broker the state of this class, which the caller then changes. */
    void change(String testClass) {
        enter(testClass);
        saved.remove(testClass);
    }

    /** Gives the broker the state of this class. Returns the snapshot to restore after a test. */
    Ottla.Snapshot use(String testClass) {
        enter(testClass);
        return saveCurrent();
    }

    private void enter(String testClass) {
        if (current.equals(testClass)) {
            return;
        }
        Ottla.Snapshot present = saveCurrent();
        Ottla.Snapshot nearest = null;
        for (String id = testClass; nearest == null && !id.isEmpty(); id = parentOf(id)) {
            nearest = saved.get(id);
        }
        if (nearest == null) {
            // A parallel class has inherited the same extension.
            broker.get().reset();
        } else {
            if (nearest != present) {
                broker.get().restore(nearest);
            }
            saved.put(testClass, nearest);
        }
        current = testClass;
    }

    private Ottla.Snapshot saveCurrent() {
        return saved.computeIfAbsent(current, any -> broker.get().snapshot());
    }
}
