package ottla;

import com.grack.nanojson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** A request of a client with the fields of its message. {@code answer} and {@code took} are null without an answer. */
public record RecordedRequest(
        Instant at,
        int connection,
        String clientId,
        String api,
        int version,
        Integer nodeId,
        Map<String, Object> request,
        Map<String, Object> answer,
        Duration took) {

    private static final double NANOS_PER_MILLI = 1e6;

    static RecordedRequest of(JsonObject json) {
        return new RecordedRequest(
                Instant.parse(json.getString("at")),
                json.getInt("connection"),
                json.getString("clientId"),
                json.getString("api"),
                json.getInt("version"),
                Json.optionalInt(json, "nodeId"),
                json.getObject("request", null),
                json.getObject("answer", null),
                json.has("took") ? Duration.ofNanos(Math.round(json.getDouble("took") * NANOS_PER_MILLI)) : null);
    }
}
