package ottla;

import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns Java's values into JSON, and refuses those that would lose something on the way. */
final class Values {
    /** A value that is nested more deeply probably contains itself. */
    private static final int MAX_DEPTH = 200;
    private static final List<Class<?>> AS_TEXT = List.of(CharSequence.class, Character.class, UUID.class, URI.class,
            Currency.class, TemporalAccessor.class, TemporalAmount.class, ZoneId.class);
    /** With these annotations, the application writes other JSON than this class. */
    private static final Pattern MAPPERS = Pattern.compile(".*(\\.jackson\\.|\\.gson\\.|\\.json\\.bind\\.).*");

    /** Converts a value of an unknown type, or returns null. */
    private final UnaryOperator<Object> others;

    Values(UnaryOperator<Object> others) {
        this.others = others;
    }

    /** Returns maps, lists, strings, numbers, booleans and null. Throws IllegalArgumentException. */
    Object tree(Object value, String place) {
        return tree(value, place, 0);
    }

    /** Compact JSON for a result of {@link #tree}. */
    static String text(Object tree) {
        if (tree instanceof Map<?, ?> fields) {
            return fields.entrySet().stream()
                    .map(field -> text(field.getKey()) + ":" + text(field.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (tree instanceof List<?> list) {
            return list.stream().map(Values::text).collect(Collectors.joining(",", "[", "]"));
        }
        return tree instanceof String string ? quoted(string) : String.valueOf(tree);
    }

    private static String quoted(String string) {
        StringBuilder text = new StringBuilder("\"");
        for (char each : string.toCharArray()) {
            int special = "\"\\\b\f\n\r\t".indexOf(each);
            if (special >= 0) {
                text.append('\\').append("\"\\bfnrt".charAt(special));
            } else if (each < ' ') {
                text.append(String.format("\\u%04x", (int) each));
            } else {
                text.append(each);
            }
        }
        return text.append('"').toString();
    }

    private Object tree(Object value, String place, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("a value that contains itself cannot be written as JSON");
        }
        if (value == null || value instanceof Boolean) {
            return value;
        }
        if (value instanceof Number number) {
            return checked(number, place);
        }
        if (value instanceof Optional<?> optional) {
            return tree(optional.orElse(null), place, depth + 1);
        }
        if (value instanceof Map<?, ?> map) {
            return fields(map, place, depth);
        }
        if (value instanceof Collection<?> || value.getClass().isArray()) {
            Object array = value instanceof Collection<?> collection ? collection.toArray() : value;
            List<Object> list = new ArrayList<>();
            for (int i = 0; i < Array.getLength(array); i++) {
                list.add(tree(Array.get(array, i), place + "." + i, depth + 1));
            }
            return list;
        }
        Object converted = others.apply(value);
        if (converted != null) {
            return converted;
        }
        if (value instanceof Enum<?> constant) {
            refuseMapped(constant.getDeclaringClass(), place);
            return constant.name();
        }
        if (AS_TEXT.stream().anyMatch(type -> type.isInstance(value))) {
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(value.toString())) {
                throw new IllegalArgumentException(place + " has half of a surrogate pair, which UTF-8 cannot store");
            }
            return value.toString();
        }
        if (value instanceof Record record) {
            return fields(components(record, place), place, depth);
        }
        throw needsSerializer(value.getClass(), place, "has no JSON form here");
    }

    private static Number checked(Number number, String place) {
        try {
            new BigDecimal(number.toString());
            return number;
        } catch (NumberFormatException error) {
            throw new IllegalArgumentException(place + " is " + number + ", which JSON does not have", error);
        }
    }

    private Map<String, Object> fields(Map<?, ?> map, String place, int depth) {
        Map<String, Object> fields = new LinkedHashMap<>();
        map.forEach((key, each) -> {
            Object name = new Values(any -> null).tree(key, "a key of " + place, depth + 1);
            if (name == null || name instanceof Map || name instanceof List || fields.containsKey(name.toString())) {
                throw new IllegalArgumentException("the key " + key + " of " + place + " has no unique name in JSON");
            }
            fields.put(name.toString(), tree(each, place + "." + name, depth + 1));
        });
        return fields;
    }

    private static Map<String, Object> components(Record record, String place) {
        Class<?> type = record.getClass();
        refuseMapped(type, place);
        if (type.getRecordComponents().length == 0) {
            throw needsSerializer(type, place, "has no components, so it would match every object");
        }
        Map<String, Object> components = new LinkedHashMap<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.trySetAccessible();
            try {
                components.put(component.getName(), accessor.invoke(record));
            } catch (IllegalAccessException | InvocationTargetException error) {
                throw new IllegalArgumentException("cannot read " + place + "." + component.getName(), error);
            }
        }
        return components;
    }

    private static void refuseMapped(Class<?> type, String place) {
        Stream.of(new Class<?>[] {type}, type.getDeclaredFields(), type.getDeclaredMethods())
                .flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .map(Annotation::annotationType)
                .filter(annotation -> MAPPERS.matcher(annotation.getName()).matches())
                .findFirst()
                .ifPresent(annotation -> {
                    throw needsSerializer(type, place, "has @" + annotation.getSimpleName() + ", which Ottla ignores");
                });
    }

    private static IllegalArgumentException needsSerializer(Class<?> type, String place, String reason) {
        return new IllegalArgumentException(place + " is a " + type.getName() + ", which " + reason
                + "; pass bytes or a serializer: TestRecord.of(value, serializer)");
    }
}
