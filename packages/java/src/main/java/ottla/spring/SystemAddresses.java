package ottla.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The system properties of the running brokers, which can stop in any order. */
final class SystemAddresses {
    static final String REGISTRY = "spring.kafka.properties.schema.registry.url";
    /** The newest is first. */
    private static final List<SystemAddresses> ALL = new ArrayList<>();

    private final Map<String, String> values;
    private final boolean isOfAnnotation;
    private final Map<String, String> replaced = new HashMap<>();

    private SystemAddresses(Map<String, String> values, boolean isOfAnnotation) {
        this.values = values;
        this.isOfAnnotation = isOfAnnotation;
    }

    /** Returns the function that gives an enclosing or global broker its properties back. */
    static synchronized Runnable set(Map<String, String> values, boolean isOfAnnotation) {
        SystemAddresses added = new SystemAddresses(values, isOfAnnotation);
        values.forEach((name, value) -> added.replaced.put(name, System.setProperty(name, value)));
        ALL.add(0, added);
        return () -> remove(added);
    }

    /** The value that a system property would have if no annotation had started a broker. */
    static synchronized String withoutAnnotations(String name) {
        String value = System.getProperty(name);
        for (SystemAddresses each : ALL) {
            if (each.isOfAnnotation && value != null && value.equals(each.values.get(name))) {
                value = each.replaced.get(name);
            }
        }
        return value;
    }

    private static synchronized void remove(SystemAddresses removed) {
        if (!ALL.remove(removed)) {
            return;
        }
        removed.values.forEach((name, value) -> {
            String before = removed.replaced.get(name);
            ALL.forEach(other -> other.replaced.replace(name, value, before));
            if (before != null) {
                System.getProperties().replace(name, value, before);
            } else if (name.equals(REGISTRY)) {
                // The others stay, as with Spring's broker, because placeholders of later classes can need them.
                System.getProperties().remove(name, value);
            }
        });
    }
}
