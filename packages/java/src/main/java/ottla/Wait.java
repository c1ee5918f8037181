package ottla;

import java.time.Duration;
import java.util.List;

/** An option of a wait. A wait refuses the options of other waits. */
public final class Wait {
    private final Json json;

    private Wait(String name, Object value) {
        json = Json.of(name, value);
    }

    /** The real time after which any wait fails. The default is 10 seconds. */
    public static Wait timeout(Duration limit) {
        return new Wait("timeout", limit);
    }

    /** The number of records or of changed requests. The default is 1. */
    public static Wait count(int count) {
        return new Wait("count", count);
    }

    /** A wait for records fails if there are more of them. */
    public static Wait exact() {
        return new Wait("exact", true);
    }

    /**
     * A wait for records watches for this time after they are there, and fails if more arrive. With a count of 0, that
     * is "none during this time".
     */
    public static Wait during(Duration time) {
        return new Wait("during", time);
    }

    /** The records for a list of matches can have any order. */
    public static Wait anyOrder() {
        return new Wait("ordered", false);
    }

    /** The number of members of a group. The default is at least one. */
    public static Wait members(int count) {
        return new Wait("members", count);
    }

    /** The topics whose lag must be zero. The default is all topics of the group. */
    public static Wait topics(String... names) {
        return new Wait("topics", List.of(names));
    }

    Json json() {
        return json;
    }
}
