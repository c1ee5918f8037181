package ottla;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Fails a run of JUnit for the reads of brokers that no extension checks. It is not for use in tests. */
public final class UncheckedReads {
    /** The brokers that are not closed, without forks. */
    static final Set<Ottla> OPEN = ConcurrentHashMap.newKeySet();
    private static final Queue<RuntimeException> KEPT = new ConcurrentLinkedQueue<>();

    private UncheckedReads() {}

    /** For the mistake or the failed start of a broker whose caller may only log it. */
    public static void keep(RuntimeException mistake) {
        KEPT.add(mistake);
    }

    static void check(Ottla ottla) {
        try {
            ottla.checkAtEnd();
        } catch (OttlaException error) {
            keep(error);
        }
    }

    /** JUnit only logs the exceptions of its other listeners. */
    public static final class Listener implements LauncherSessionListener {
        /** Created by JUnit. */
        public Listener() {}

        @Override
        public void launcherSessionClosed(LauncherSession session) {
            OPEN.forEach(UncheckedReads::check);
            RuntimeException first = KEPT.peek();
            KEPT.clear();
            if (first != null) {
                throw first;
            }
        }
    }
}
