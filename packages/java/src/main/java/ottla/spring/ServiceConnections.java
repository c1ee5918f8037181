package ottla.spring;

import java.lang.annotation.Annotation;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import ottla.Ottla;

/** Makes {@code @ServiceConnection} work on a bean of the type {@link Ottla}. Spring Boot looks only at containers. */
final class ServiceConnections implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String ANNOTATION =
            "org.springframework.boot.testcontainers.service.connection.ServiceConnection";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ClassLoader loader = context.getClassLoader();
        if (ClassUtils.isPresent(ANNOTATION, loader)) {
            context.addBeanFactoryPostProcessor(beans -> connect(beans, loader));
        }
    }

    private static void connect(ConfigurableListableBeanFactory beans, ClassLoader loader) {
        var annotation = ClassUtils.resolveClassName(ANNOTATION, loader).asSubclass(Annotation.class);
        for (String name : beans.getBeanNamesForType(Ottla.class, false, false)) {
            if (beans.findAnnotationOnBean(name, annotation, false) == null) {
                continue;
            }
            RootBeanDefinition details = new RootBeanDefinition(BootConnectionDetails.type(loader));
            details.setInstanceSupplier(
                    () -> BootConnectionDetails.of(beans.getBean(name, Ottla.class).addresses(), loader));
            // Spring Boot has already defined its own bean, from the properties.
            details.setPrimary(true);
            // So that the clients are closed before the broker.
            details.setDependsOn(name);
            ((BeanDefinitionRegistry) beans).registerBeanDefinition("ottlaConnectionDetailsFor" + name, details);
        }
    }
}
