package ottla;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.serialization.Serializer;

/**
 * A record to produce, or the properties that a record must have. Each method returns a copy.
 *
 * <p>In a key, value or header, a {@code byte[]} is sent as it is and null as null. Strings, enums, {@code UUID} and
 * the types of {@code java.time} are text in UTF-8; numbers, booleans, maps, collections and Java records are JSON.
 * Anything else needs a serializer.
 *
 * <p>In a match, a map or Java record is compared with the record's JSON, which can have more properties. A {@code
 * Pattern} or a {@code Predicate} can stand for a key, a value, a header, or any part of them.
 */
public final class TestRecord {
    private record Header(String key, Object value) {}

    private final Json json;
    private final List<Header> headers;
    private final Predicate<ReceivedRecord> condition;

    private TestRecord(Json json, List<Header> headers, Predicate<ReceivedRecord> condition) {
        this.json = json;
        this.headers = headers;
        this.condition = condition;
    }

    /** Matches every record. */
    public static TestRecord any() {
        return new TestRecord(Json.EMPTY, List.of(), null);
    }

    /** A {@link ReceivedRecord} gives its key, value and headers. */
    public static TestRecord of(Object value) {
        if (value instanceof ReceivedRecord received) {
            var all = received.headerList().stream().map(each -> new Header(each.key(), each.valueBytes())).toList();
            return new TestRecord(Json.of("value", received.valueBytes()), all, null).key(received.keyBytes());
        }
        return any().with("value", value);
    }

    /** In a match, the bytes of the serializer are compared. */
    public static <T> TestRecord of(T value, Serializer<? super T> serializer) {
        return of(new Serialized<>(value, serializer));
    }

    /** The number 7 is the text "7". For the four bytes of an IntegerSerializer, pass that serializer. */
    public TestRecord key(Object key) {
        return with("key", key);
    }

    public <T> TestRecord key(T key, Serializer<? super T> serializer) {
        return key(new Serialized<>(key, serializer));
    }

    /** Adds a header. Names can repeat. */
    public TestRecord header(String key, Object value) {
        List<Header> all = new ArrayList<>(headers);
        all.add(new Header(key, value));
        return new TestRecord(json, all, condition);
    }

    /** Only for a match: adds a condition. It gets only the records that have the other properties. */
    public TestRecord where(Predicate<ReceivedRecord> added) {
        Objects.requireNonNull(added);
        return new TestRecord(json, headers, condition == null ? added : condition.and(added));
    }

    public TestRecord partition(int partition) {
        return with("partition", partition);
    }

    public TestRecord timestamp(Instant timestamp) {
        return with("timestamp", timestamp.toEpochMilli());
    }

    /** Only for a match. */
    public TestRecord offset(long offset) {
        return with("offset", offset);
    }

    /** Encodes the value with a schema of the registry. */
    public TestRecord schema(Schema schema) {
        return with("schema", schema.json().properties());
    }

    public TestRecord keySchema(Schema schema) {
        return with("keySchema", schema.json().properties());
    }

    /** As a record to produce or, with predicates, as a match. */
    Map<String, Object> properties(String topic, Predicates predicates) {
        Map<String, Object> result = new LinkedHashMap<>(json.properties());
        List<Header> all = new ArrayList<>(headers);
        for (String side : List.of("key", "value")) {
            if (result.containsKey(side)) {
                Object content = result.remove(side);
                if (content instanceof Serialized<?> serialized) {
                    List<Header> added = predicates == null ? all : new ArrayList<>();
                    content = serialized.bytes(topic, (key, value) -> added.add(new Header(key, value)));
                }
                boolean hasSchema = result.containsKey("key".equals(side) ? "keySchema" : "schema");
                result.putAll(content(side, content, hasSchema, predicates).properties());
            }
        }
        if (!all.isEmpty()) {
            result.put("headers", all.stream()
                    .map(each -> content("value", each.value(), false, predicates).with("key", each.key()).properties())
                    .toList());
        }
        if (condition != null && predicates == null) {
            throw new IllegalArgumentException("a record to produce cannot have where");
        } else if (condition != null) {
            result.put("where", predicates.ofRecord(condition));
        }
        return result;
    }

    private static Json content(String name, Object content, boolean hasSchema, Predicates predicates) {
        if (content instanceof ByteBuffer buffer) {
            byte[] remaining = new byte[buffer.remaining()];
            buffer.duplicate().get(remaining);
            return content(name, remaining, hasSchema, predicates);
        }
        if (content instanceof byte[] bytes) {
            return Json.of(name + "Bytes", Base64.getEncoder().encodeToString(bytes));
        }
        Object tree = new Values(other -> predicates == null ? null : predicates.ofValue(other)).tree(content, name);
        // The broker would write 1.0 as 1, and put numeric keys first.
        boolean isStoredJson = predicates == null && !hasSchema && tree != null && !(tree instanceof String);
        return Json.of(name, isStoredJson ? Values.text(tree) : tree);
    }

    private TestRecord with(String name, Object value) {
        return new TestRecord(json.with(name, value), headers, condition);
    }
}
