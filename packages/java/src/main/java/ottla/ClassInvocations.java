package ottla;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Gives each invocation of a {@code @ParameterizedClass} its own state. It is not for use in tests. The extension
 * cannot have the callback for that, because JUnit before 5.13 could then not load it.
 */
public final class ClassInvocations implements TestExecutionListener {
    /** Created by JUnit. */
    public ClassInvocations() {}

    @Override
    public void executionStarted(TestIdentifier node) {
        String id = node.getUniqueId();
        if (id.startsWith("/[class-template-invocation:", id.lastIndexOf('/'))) {
            OttlaExtension.beginInvocation(id);
        }
    }
}
