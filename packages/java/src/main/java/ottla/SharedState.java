package ottla;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives each test class of one broker its own state: that of its enclosing class, and what its {@code @BeforeAll}
 * methods have added. The caller lets only one thread use it at a time.
 */
final class SharedState {
    private final Supplier<Ottla> broker;
    private final Map<ExtensionContext, Ottla.Snapshot> saved = new HashMap<>();
    /** The class whose state the broker has. */
    private ExtensionContext current;

    SharedState(Supplier<Ottla> broker, ExtensionContext outermost) {
        this.broker = broker;
        current = outermost;
    }

    /** Gives the broker the state of this class, which the caller then changes. */
    void change(ExtensionContext testClass) {
        enter(testClass);
        saved.remove(testClass);
    }

    /** Gives the broker the state of this class. Returns the snapshot to restore after a test. */
    Ottla.Snapshot use(ExtensionContext testClass) {
        enter(testClass);
        return saveCurrent();
    }

    private void enter(ExtensionContext testClass) {
        if (current == testClass) {
            return;
        }
        Ottla.Snapshot present = saveCurrent();
        ExtensionContext nearest = testClass;
        while (!saved.containsKey(nearest)) {
            nearest = nearest.getParent().orElseThrow();
        }
        if (saved.get(nearest) != present) {
            broker.get().restore(saved.get(nearest));
        }
        saved.put(testClass, saved.get(nearest));
        current = testClass;
    }

    private Ottla.Snapshot saveCurrent() {
        return saved.computeIfAbsent(current, any -> broker.get().snapshot());
    }
}
