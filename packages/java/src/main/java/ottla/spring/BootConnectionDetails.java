package ottla.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Spring Boot's KafkaConnectionDetails. It is a proxy, because the interface has another package in Spring Boot 4. */
final class BootConnectionDetails {
    private BootConnectionDetails() {}

    static Class<?> type(ClassLoader loader) {
        return Stream.of("autoconfigure.kafka", "kafka.autoconfigure")
                .map(part -> "org.springframework.boot." + part + ".KafkaConnectionDetails")
                .filter(name -> ClassUtils.isPresent(name, loader))
                .map(name -> ClassUtils.resolveClassName(name, loader))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("A service connection needs Spring Boot with Kafka"));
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
