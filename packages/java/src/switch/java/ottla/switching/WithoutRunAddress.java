package ottla.switching;

import java.util.HashMap;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Hides the variables with the address of {@code ottla run}'s own broker from a context with an embedded one. In Spring
 * Boot, they would override a property such as {@code kafka.bootstrap-servers=${spring.embedded.kafka.brokers}}.
 */
record WithoutRunAddress(String address) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        if (context.getEnvironment().getPropertySources().contains(name)) {
            Map<String, Object> variables = new HashMap<>(System.getenv());
            variables.values().removeIf(address::equals);
            var without = new SystemEnvironmentPropertySource(name, variables);
            context.getEnvironment().getPropertySources().replace(name, without);
        }
    }
}
