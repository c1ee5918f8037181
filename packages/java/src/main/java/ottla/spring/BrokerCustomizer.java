package ottla.spring;

import java.util.Map;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Adds the beans. A record, because Spring reuses a context for tests with equal customizers. */
record BrokerCustomizer(EmbeddedKafka annotation) implements ContextCustomizer {
    static final String BEAN_NAME = "embeddedOttla";

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        // Started now, because the definitions of other beans need the addresses.
        OttlaKafkaBroker broker = AnnotatedBroker.start(
                annotation, context.getEnvironment()::resolvePlaceholders, new CachedContext(configuration));
        BeanDefinitionRegistry beans = (BeanDefinitionRegistry) context.getBeanFactory();
        RootBeanDefinition definition = new RootBeanDefinition(OttlaKafkaBroker.class, () -> broker);
        // Spring destroys only the beans that it has created, and Spring Boot can make them lazy by default.
        definition.setLazyInit(false);
        beans.registerBeanDefinition(EmbeddedKafkaBroker.BEAN_NAME, definition);
        context.getBeanFactory().registerSingleton(BEAN_NAME, broker.ottla());
        ContextAddresses.add(context, new MapPropertySource("ottla", Map.copyOf(broker.addressProperties())));
        context.addApplicationListener(new OtherAddresses(context, broker, annotation.serviceConnection()));
        if (annotation.serviceConnection()) {
            Object details = BootConnectionDetails.of(broker.ottla().addresses(), context.getClassLoader());
            context.getBeanFactory().registerSingleton("ottlaConnectionDetails", details);
        }
    }
}
