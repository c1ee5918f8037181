package ottla;

import com.grack.nanojson.JsonObject;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** An immutable JSON object for a request, and functions that read a response. */
record Json(Map<String, Object> properties) {
    static final Json EMPTY = new Json(Map.of());

    static Json of(String name, Object value) {
        return EMPTY.with(name, value);
    }

    Json with(String name, Object value) {
        Map<String, Object> copy = new LinkedHashMap<>(properties);
        copy.put(name, value instanceof Duration duration ? duration.toMillis() : value);
        return new Json(copy);
    }

    Json with(Wait... waits) {
        Map<String, Object> copy = new LinkedHashMap<>(properties);
        for (Wait wait : waits) {
            copy.putAll(wait.json().properties);
        }
        return new Json(copy);
    }

    static <T> List<T> list(JsonObject json, String name, Function<JsonObject, T> read) {
        return json.getArray(name).stream().map(JsonObject.class::cast).map(read).toList();
    }

    static List<String> texts(JsonObject json, String name) {
        return json.getArray(name).stream().map(Object::toString).toList();
    }

    static byte[] bytes(JsonObject json, String name) {
        return json.get(name) == null ? null : Base64.getDecoder().decode(json.getString(name));
    }

    static Integer optionalInt(JsonObject json, String name) {
        return json.get(name) == null ? null : json.getInt(name);
    }
}
