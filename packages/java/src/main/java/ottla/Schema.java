package ottla;

/** Selects a schema of the registry. Each method returns a copy. */
public final class Schema {
    private final Json json;

    private Schema(Json json) {
        this.json = json;
    }

    /** The subject of the record's topic. */
    public static Schema ofTopic() {
        return new Schema(Json.EMPTY);
    }

    public static Schema subject(String subject) {
        return new Schema(Json.of("subject", subject));
    }

    public static Schema id(int id) {
        return new Schema(Json.of("id", id));
    }

    /** The default is the latest version. */
    public Schema version(int version) {
        return new Schema(json.with("version", version));
    }

    /** Names a Protobuf message other than the first. */
    public Schema message(String message) {
        return new Schema(json.with("message", message));
    }

    Json json() {
        return json;
    }
}
