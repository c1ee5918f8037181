package ottla;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Tells the extensions when an invocation of a {@code @ParameterizedClass} begins. It is not for use in tests. The
 * extension cannot have the callback for that, because JUnit before 5.13 could then not load it.
 */
public final class ClassInvocations implements TestExecutionListener {
    /** Those of running classes that restore their broker. */
    static final Set<OttlaExtension> EXTENSIONS = ConcurrentHashMap.newKeySet();

    private final Set<String> running = ConcurrentHashMap.newKeySet();

    /** Created by JUnit. */
    public ClassInvocations() {}

    @Override
    public void executionStarted(TestIdentifier node) {
        String id = node.getUniqueId();
        if (id.startsWith("/[class-template-invocation:", id.lastIndexOf('/'))) {
            running.add(id);
            String testClass = SharedState.parentOf(id);
            boolean isParallel = running.stream().map(SharedState::parentOf).filter(testClass::equals).count() > 1;
            EXTENSIONS.forEach(extension -> extension.beginInvocation(id, isParallel));
        }
    }

    @Override
    public void executionFinished(TestIdentifier node, TestExecutionResult result) {
        running.remove(node.getUniqueId());
    }
}
