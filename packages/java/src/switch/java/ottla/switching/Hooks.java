package ottla.switching;

import java.util.List;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;

/**
 * The classes that the jar ottla-switch names as services. They work in their constructors, because those run before
 * the test classes are examined, and their exceptions end the run.
 */
public final class Hooks {
    private Hooks() {}

    /** For JUnit Platform 1.8 and newer. */
    public static final class OfSession implements LauncherSessionListener {
        public OfSession() {
            Switch.apply();
        }
    }

    /** For the older launcher of Maven Surefire 2, which Spring Boot 3.0 uses. */
    public static final class OfLauncher implements TestExecutionListener {
        public OfLauncher() {
            Switch.apply();
        }
    }

    /** For Spring's tests with JUnit 4 or TestNG. */
    public static final class OfSpring implements ContextCustomizerFactory {
        public OfSpring() {
            Switch.apply();
        }

        @Override
        public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> all) {
            return null;
        }
    }
}
