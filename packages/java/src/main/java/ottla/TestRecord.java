package ottla;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A record to produce, or the properties that a record must have. Each method returns a copy.
 *
 * <p>In a key, value or header, a string is sent as UTF-8, a {@code byte[]} as it is, null as null, and maps, lists,
 * numbers and booleans as JSON. In a match, a map is compared with the record's JSON, which can have more properties.
 */
public final class TestRecord {
    private final Json json;
    private final List<Map<String, Object>> headers;

    private TestRecord(Json json, List<Map<String, Object>> headers) {
        this.json = json;
        this.headers = headers;
    }

    /** Matches every record. */
    public static TestRecord any() {
        return new TestRecord(Json.EMPTY, List.of());
    }

    public static TestRecord of(Object value) {
        return new TestRecord(Json.EMPTY.withContent("value", value), List.of());
    }

    public TestRecord key(Object key) {
        return new TestRecord(json.withContent("key", key), headers);
    }

    /** Adds a header. Names can repeat. */
    public TestRecord header(String key, Object value) {
        List<Map<String, Object>> all = new ArrayList<>(headers);
        all.add(Json.of("key", key).withContent("value", value).properties());
        return new TestRecord(json.with("headers", all), all);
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

    Map<String, Object> properties() {
        return json.properties();
    }

    private TestRecord with(String name, Object value) {
        return new TestRecord(json.with(name, value), headers);
    }
}
