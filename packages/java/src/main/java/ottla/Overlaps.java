package ottla;

import java.util.HashSet;
import java.util.Set;

/**
 * Finds tests that keep the state of one broker, clear it and run at the same time. Tests that never clear it expect
 * the records of others. They cannot take turns instead, because one can wait for another.
 */
final class Overlaps {
    private static final Set<String> CLEARING = Set.of("clear", "reset", "restore");

    private final Set<String> running = new HashSet<>();
    /** The running tests that have run beside another one. */
    private final Set<String> overlapped = new HashSet<>();
    /** Whether the broker was cleared since the last moment without a test. */
    private boolean isCleared;

    synchronized void begin(String test) {
        running.add(test);
        if (running.size() == 1) {
            isCleared = false;
        } else {
            overlapped.addAll(running);
        }
    }

    synchronized void note(String operation) {
        isCleared |= CLEARING.contains(operation);
    }

    /** Returns whether the test has run beside another one, and the broker was cleared. */
    synchronized boolean end(String test) {
        running.remove(test);
        return overlapped.remove(test) && isCleared;
    }
}
