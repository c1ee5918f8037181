package ottla.switching;

import java.util.List;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.springframework.core.annotation.MergedAnnotations;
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
            String address = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
            boolean isUnderRun = address != null && System.getenv("OTTLA_CONTROL_URL") != null;
            return isUnderRun && hasEmbeddedKafka(test) ? new WithoutRunAddress(address) : null;
        }

        /** By name, because a project with Testcontainers can lack the annotation's class. */
        private static boolean hasEmbeddedKafka(Class<?> test) {
            return MergedAnnotations.from(test, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                            .isPresent("org.springframework.kafka.test.context.EmbeddedKafka")
                    || test.getEnclosingClass() != null && hasEmbeddedKafka(test.getEnclosingClass());
        }
    }
}
