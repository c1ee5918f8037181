package ottla.spring;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What Spring contexts know of the global broker. It needs neither Spring nor JUnit, because either can be absent. */
final class GlobalState {
    static final Queue<CachedContext> CONTEXTS = new ConcurrentLinkedQueue<>();
    static volatile OttlaKafkaBroker running;
    /** Null unless the broker of this run has failed to start. */
    static volatile Throwable failure;

    private GlobalState() {}

    static void checkNotFailed() {
        if (failure != null) {
            throw notStarted();
        }
    }

    static IllegalStateException notStarted() {
        return new IllegalStateException("the global broker has not started: " + failure, failure);
    }
}
