package ottla.spring;

import static org.springframework.core.env.StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/**
 * Hides the address of the broker of {@code ottla run} from a context with an embedded broker. Spring prefers a
 * variable such as KAFKA_BOOTSTRAP_SERVERS to a test's properties, so the application would miss the embedded broker.
 */
final class RunVariables implements ContextCustomizerFactory {
    private static final String SPRINGS_ANNOTATION = "org.springframework.kafka.test.context.EmbeddedKafka";

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        String address = System.getenv("OTTLA_CLIENT_BOOTSTRAP_SERVERS");
        return System.getenv("RUN_BY_OTTLA") != null && address != null && hasBroker(test) ? new Hider(address) : null;
    }

    private static boolean hasBroker(Class<?> test) {
        MergedAnnotations annotations = MergedAnnotations.from(test, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        boolean isSwitched = ClassUtils.isPresent("ottla.switching.Hooks", test.getClassLoader());
        boolean hasSprings = annotations.isPresent(SPRINGS_ANNOTATION)
                || System.getProperty("spring.embedded.kafka.brokers") != null;
        return (isSwitched && hasSprings)
                || (test.getEnclosingClass() != null && hasBroker(test.getEnclosingClass()));
    }

    private record Hider(String address) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            Map<String, Object> variables = new HashMap<>(System.getenv());
            variables.values().removeIf(address::equals);
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            String name = SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
            if (sources.contains(name)) {
                sources.replace(name, new SystemEnvironmentPropertySource(name, variables));
            }
        }
    }
}
