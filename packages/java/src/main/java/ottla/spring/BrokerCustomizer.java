package ottla.spring;

import java.util.Map;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate;

/** Adds the beans. A record, because Spring reuses a context for tests with equal customizers. */
record BrokerCustomizer(EmbeddedKafka annotation) implements ContextCustomizer {
    static final String BEAN_NAME = "embeddedOttla";

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        // Started now, because the definitions of other beans need the addresses.
        OttlaKafkaBroker broker = AnnotatedBroker.start(annotation, context.getEnvironment()::resolvePlaceholders);
        // As @DirtiesContext does, so Spring creates the context again if a later class needs it.
        broker.belongsToContext(() ->
                new DefaultCacheAwareContextLoaderDelegate().closeContext(configuration, HierarchyMode.CURRENT_LEVEL));
        BeanDefinitionRegistry beans = (BeanDefinitionRegistry) context.getBeanFactory();
        beans.registerBeanDefinition(
                EmbeddedKafkaBroker.BEAN_NAME, new RootBeanDefinition(OttlaKafkaBroker.class, () -> broker));
        context.getBeanFactory().registerSingleton(BEAN_NAME, broker.ottla());
        // The system properties belong to the broker that started last, but Spring keeps earlier contexts open.
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        MapPropertySource addresses = new MapPropertySource("ottla", Map.copyOf(broker.addressProperties()));
        if (sources.contains(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
            sources.addBefore(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, addresses);
        } else {
            sources.addLast(addresses);
        }
        if (annotation.serviceConnection()) {
            Object details = BootConnectionDetails.of(broker.ottla().addresses(), context.getClassLoader());
            context.getBeanFactory().registerSingleton("ottlaConnectionDetails", details);
        }
    }
}
