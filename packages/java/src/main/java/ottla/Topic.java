package ottla;

import java.util.Map;

/** A topic to create. Each method returns a copy. */
public final class Topic {
    private final Json json;

    private Topic(Json json) {
        this.json = json;
    }

    public static Topic named(String name) {
        return new Topic(Json.of("name", name));
    }

    public Topic partitions(int count) {
        return new Topic(json.with("partitions", count));
    }

    public Topic config(Map<String, ?> config) {
        return new Topic(json.with("config", config));
    }

    Map<String, Object> properties() {
        return json.properties();
    }
}
