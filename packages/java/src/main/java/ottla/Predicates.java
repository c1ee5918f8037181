package ottla;

import com.grack.nanojson.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The predicates and patterns of a match. The broker asks this process for their results. */
final class Predicates {
    private final Map<String, Object> described = new HashMap<>();
    private final Map<String, Predicate<JsonObject>> answers = new HashMap<>();

    /** Returns the text that stands for a pattern or predicate in the match; null for another value. */
    @SuppressWarnings("unchecked")
    String ofValue(Object condition) {
        if (condition instanceof Pattern pattern) {
            return add("pattern", "/" + pattern + "/", asked -> pattern.matcher(asked.getString("value")).find());
        }
        if (condition instanceof Predicate<?> predicate) {
            return add("value", "a predicate", asked -> ((Predicate<Object>) predicate).test(asked.get("value")));
        }
        return null;
    }

    String ofRecord(Predicate<ReceivedRecord> condition) {
        return add("record", "a predicate", asked -> condition.test(ReceivedRecord.of(asked.getObject("record"))));
    }

    Json addTo(Json request) {
        return described.isEmpty() ? request : request.with("predicates", described);
    }

    boolean answer(JsonObject question) {
        return answers.get(question.getString("predicate")).test(question);
    }

    private String add(String kind, String description, Predicate<JsonObject> answer) {
        String name = UUID.randomUUID().toString();
        described.put(name, Map.of("kind", kind, "description", description));
        answers.put(name, answer);
        return name;
    }
}
