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
import org.testcontainers.DockerClientFactory;
import org.testcontainers.core.CreateContainerCmdModifier;
import ottla.ContainerBrokers;
import ottla.spring.SpringBrokers;

/**
 * The classes that the jar ottla-switch names as services. They apply the switch in their constructors, because those
 * run before the test classes are examined, and their exceptions end the run.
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
            SpringBrokers.checkGlobalBroker();
            return Switch.isOn() ? new OttlaBean() : null;
        }
    }

    /** Sees each container before it is created, from Testcontainers 1.19 on. */
    public static final class OfContainer implements CreateContainerCmdModifier {
        public OfContainer() {}

        @Override
        public CreateContainerCmd modify(CreateContainerCmd command) {
            if (Switch.isOn()) {
                if (!DockerClientFactory.instance().isUsing(OttlaStrategy.class)) {
                    throw Switch.refusal(command.getImage() + ", because Testcontainers has chosen another engine");
                }
                ContainerBrokers.labelWithTest(command);
            }
            return command;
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
