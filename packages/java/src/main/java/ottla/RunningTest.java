package ottla;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Tells {@link TestNames} which test of the JUnit Platform runs now. It is not for use in tests. */
public final class RunningTest implements TestExecutionListener {
    /** The names of the running classes and tests, by their ids. An id begins with that of its parent. */
    private final Map<String, String> running = new HashMap<>();

    /** Created by JUnit. */
    public RunningTest() {}

    @Override
    public synchronized void executionStarted(TestIdentifier node) {
        TestSource source = node.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            running.put(node.getUniqueId(), method.getClassName() + "." + method.getMethodName());
        } else if (source instanceof ClassSource type) {
            running.put(node.getUniqueId(), type.getClassName());
        }
        announce();
    }

    @Override
    public synchronized void executionFinished(TestIdentifier node, TestExecutionResult result) {
        running.remove(node.getUniqueId());
        announce();
    }

    /** A request cannot be attributed to one of several parallel tests. */
    private void announce() {
        List<String> innermost = running.keySet().stream()
                .filter(id -> running.keySet().stream().noneMatch(other -> other.startsWith(id + "/")))
                .map(running::get)
                .distinct()
                .toList();
        TestNames.set(innermost.size() == 1 ? innermost.get(0) : TestNames.UNKNOWN);
    }
}
