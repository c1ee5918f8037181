package ottla;

import com.grack.nanojson.JsonObject;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * A record of a topic. What it does not have is null. Two reads of the same record are equal.
 *
 * @param headers the last value of each header
 * @param headerList all headers in their order
 * @param decodedValue maps, lists, strings, numbers and booleans, if the value has a schema in the registry
 */
public record ReceivedRecord(
        String topic,
        int partition,
        long offset,
        Instant timestamp,
        String key,
        String value,
        byte[] keyBytes,
        byte[] valueBytes,
        Map<String, String> headers,
        List<Header> headerList,
        Object decodedKey,
        Object decodedValue,
        Integer keySchemaId,
        Integer schemaId,
        String decodeError) {

    /** A header of a record. */
    public record Header(String key, String value, byte[] valueBytes) {
        static Header of(JsonObject json) {
            return new Header(json.getString("key"), json.getString("value"), Json.bytes(json, "valueBytes"));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Header that && key.equals(that.key) && Arrays.equals(valueBytes, that.valueBytes);
        }

        @Override
        public int hashCode() {
            return Objects.hash(key, Arrays.hashCode(valueBytes));
        }

        @Override
        public String toString() {
            return key + "=" + value;
        }
    }

    /** The key as the application reads it; null for null. */
    public <T> T key(Deserializer<T> deserializer) {
        return Serialized.read(this, keyBytes, deserializer);
    }

    public <T> T value(Deserializer<T> deserializer) {
        return Serialized.read(this, valueBytes, deserializer);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReceivedRecord that && Arrays.deepEquals(parts(), that.parts());
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(parts());
    }

    @Override
    public String toString() {
        return "%s-%d@%d[timestamp=%s, key=%s, value=%s, headers=%s]".formatted(topic, partition, offset, timestamp,
                decodedKey == null ? key : decodedKey, decodedValue == null ? value : decodedValue, headerList);
    }

    /** The other components follow from these. */
    private Object[] parts() {
        return new Object[] {topic, partition, offset, timestamp, keyBytes, valueBytes, headerList};
    }

    static ReceivedRecord of(JsonObject json) {
        Map<String, String> headers = new LinkedHashMap<>();
        json.getObject("headers").forEach((key, value) -> headers.put(key, (String) value));
        return new ReceivedRecord(
                json.getString("topic"),
                json.getInt("partition"),
                json.getLong("offset"),
                Instant.ofEpochMilli(json.getLong("timestamp")),
                json.getString("key"),
                json.getString("value"),
                Json.bytes(json, "keyBytes"),
                Json.bytes(json, "valueBytes"),
                Collections.unmodifiableMap(headers),
                Json.list(json, "headerList", Header::of),
                json.get("decodedKey"),
                json.get("decodedValue"),
                Json.optionalInt(json, "keySchemaId"),
                Json.optionalInt(json, "schemaId"),
                json.getString("decodeError"));
    }
}
