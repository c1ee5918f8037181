package ottla.switching;

import com.github.dockerjava.api.command.CreateContainerCmd;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.testcontainers.core.CreateContainerCmdModifier;
import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;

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
            return Switch.isOn() ? new OttlaBean() : null;
        }
    }

    /** For a container in JUnit 4, in TestNG or in a class loader of Quarkus, from Testcontainers 1.19 on. */
    public static final class OfContainer implements CreateContainerCmdModifier {
        public OfContainer() {
            Switch.apply();
        }

        @Override
        public CreateContainerCmd modify(CreateContainerCmd command) {
            return command;
        }
    }

    /** For such a container of Testcontainers 1.18. It finds no engine. */
    @SuppressWarnings("deprecation")
    public static final class OfEngineSearch extends DockerClientProviderStrategy {
        public OfEngineSearch() {
            Switch.apply();
        }

        @Override
        protected boolean isApplicable() {
            return false;
        }

        @Override
        public String getDescription() {
            return "ottla-switch";
        }

        @Override
        public TransportConfig getTransportConfig() {
            throw new UnsupportedOperationException();
        }
    }

    /**
     * For Spring's broker in JUnit 4 without a context. Neither of them loads a service, but the JDK loads this one for
     * the first time stamp, such as that of the broker's logger. It adds no zone.
     */
    public static final class OfTimeZones extends ZoneRulesProvider {
        public OfTimeZones() {
            // A thread that is applying the switch may wait for the zones.
            if (!Switch.hasBegun()) {
                Switch.apply();
            }
        }

        @Override
        protected Set<String> provideZoneIds() {
            return Set.of();
        }

        @Override
        protected ZoneRules provideRules(String zone, boolean forCaching) {
            return null;
        }

        @Override
        protected NavigableMap<String, ZoneRules> provideVersions(String zone) {
            return new TreeMap<>();
        }
    }
}
