package ottla.spring;

import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Connects the context of a class without the annotation to the global broker. */
record GlobalCustomizer(OttlaKafkaBroker broker) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        GlobalState.CONTEXTS.add(new CachedContext(configuration));
        // Not fixed values, because a test can set the system properties for a broker of its own.
        ContextAddresses.add(context, new MapPropertySource("ottla", Map.copyOf(broker.addressProperties())) {
            @Override
            public Object getProperty(String property) {
                return containsProperty(property) ? SystemAddresses.withoutAnnotations(property) : null;
            }
        });
        context.addApplicationListener(new OtherAddresses(context, broker, false));
    }
}
