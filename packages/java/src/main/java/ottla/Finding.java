package ottla;

import com.grack.nanojson.JsonObject;
import java.time.Instant;
import java.util.List;

/**
 * A behaviour of a client that would hurt in production; docs/testing/findings.md explains each kind. The severity is
 * {@code error} or {@code warning}. A part that does not apply is null. For the kind {@code incomplete},
 * {@code incompleteKind} is the kind whose findings may be missing.
 */
public record Finding(
        String kind,
        String severity,
        String message,
        String fix,
        long count,
        String clientId,
        String library,
        String topic,
        String group,
        String transactionalId,
        String incompleteKind,
        List<Ottla.Position> offsets,
        List<Request> requests) {

    /** Identifies a request in the list of {@link Ottla#requests()}. */
    public record Request(Instant at, String api, int version, int nodeId, int connection) {
        static Request of(JsonObject json) {
            return new Request(
                    Instant.parse(json.getString("at")),
                    json.getString("api"),
                    json.getInt("version"),
                    json.getInt("nodeId"),
                    json.getInt("connection"));
        }
    }

    static Finding of(JsonObject json) {
        JsonObject client = json.getObject("client", new JsonObject());
        JsonObject evidence = json.getObject("evidence");
        return new Finding(
                json.getString("kind"),
                json.getString("severity"),
                json.getString("message"),
                json.getString("fix"),
                json.getLong("count"),
                client.getString("id"),
                client.getString("library"),
                evidence.getString("topic"),
                evidence.getString("group"),
                evidence.getString("transactionalId"),
                evidence.getString("kind"),
                Json.list(evidence, "offsets", at -> new Ottla.Position(at.getInt("partition"), at.getLong("offset"))),
                Json.list(evidence, "requests", Request::of));
    }
}
