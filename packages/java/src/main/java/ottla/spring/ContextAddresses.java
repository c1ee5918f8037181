package ottla.spring;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/** The addresses in the properties of a Spring context. */
final class ContextAddresses {
    private ContextAddresses() {}

    /** The system properties belong to the broker that started last, but Spring keeps earlier contexts open. */
    static void add(ConfigurableApplicationContext context, MapPropertySource addresses) {
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        if (sources.contains(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
            sources.addBefore(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, addresses);
        } else {
            sources.addLast(addresses);
        }
    }
}
