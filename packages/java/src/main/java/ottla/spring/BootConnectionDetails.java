package ottla.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** Spring Boot's KafkaConnectionDetails. It is a proxy, because the interface has another package in Spring Boot 4. */
final class BootConnectionDetails {
    private BootConnectionDetails() {}

    static Class<?> type(ClassLoader loader) {
        return find(loader)
                .orElseThrow(() -> new IllegalStateException("A service connection needs Spring Boot with Kafka"));
    }

    /** Those of the context's bean, with commas. */
    static Optional<String> addresses(ApplicationContext context) {
        return find(context.getClassLoader()).flatMap(type -> Optional
                .ofNullable(context.getBeanProvider(type).getIfUnique())
                .map(bean -> ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "getBootstrapServers"), bean))
                .map(all -> StringUtils.collectionToCommaDelimitedString((List<?>) all)));
    }

    private static Optional<Class<?>> find(ClassLoader loader) {
        return Stream.of("autoconfigure.kafka", "kafka.autoconfigure")
                .map(part -> "org.springframework.boot." + part + ".KafkaConnectionDetails")
                .filter(name -> ClassUtils.isPresent(name, loader))
                .findFirst()
                .map(name -> ClassUtils.resolveClassName(name, loader));
    }

    static Object of(List<String> addresses, ClassLoader loader) {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "getBootstrapServers" -> addresses;
            case "toString" -> "Ottla on " + addresses;
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> proxy == arguments[0];
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
        return Proxy.newProxyInstance(loader, new Class<?>[] {type(loader)}, handler);
    }
}
