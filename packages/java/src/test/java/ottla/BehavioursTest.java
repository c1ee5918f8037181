package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonWriter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs packages/behaviours.json, which test/test-kit/behaviours.slow.test.ts describes. */
@ExtendWith(OttlaExtension.class)
class BehavioursTest {
    @TestFactory
    Stream<DynamicTest> behaviours(Ottla shared, @TempDir Path folder) throws Exception {
        Path table = Path.of(System.getenv().getOrDefault("OTTLA_TEST_BEHAVIOURS", "../behaviours.json"));
        return JsonParser.array().from(Files.readString(table)).stream()
                .map(JsonObject.class::cast)
                .map(row -> DynamicTest.dynamicTest(row.getString("name"), () -> {
                    if (!row.has("start")) {
                        shared.reset();
                        check(shared, row);
                        return;
                    }
                    try (Ottla own = start(row, folder)) {
                        check(own, row);
                    } catch (OttlaException refusal) {
                        assertEquals(row.getString("outcome"), "refused", refusal.getMessage());
                        assertTrue(refusal.getMessage().contains(row.getString("says")), refusal.getMessage());
                    }
                }));
    }

    private static Ottla start(JsonObject row, Path folder) throws IOException {
        JsonObject options = row.getObject("start");
        OttlaBuilder builder = Ottla.builder();
        if (row.has("contents")) {
            String text = JsonWriter.string(row.getObject("contents"));
            builder.contents(Files.writeString(folder.resolve("contents.json"), text));
        }
        options.keySet().forEach(name -> {
            switch (name) {
                case "config" -> options.getObject(name).forEach(builder::config);
                case "brokers" -> builder.brokers(options.getInt(name));
                case "controllers" -> builder.controllers(options.getInt(name));
                case "proxy" -> builder.proxy();
                case "security" -> builder.security();
                case "remoteStorage" -> builder.remoteStorage();
                default -> throw new IllegalArgumentException(name);
            }
        });
        Ottla ottla = builder.start();
        assertEquals(options.has("security"), ottla.clientProperties().containsKey("sasl.jaas.config"));
        return ottla;
    }

    private static void check(Ottla ottla, JsonObject row) {
        String outcome = "passes";
        String message = "";
        try {
            List<Integer> offsets = act(ottla, row);
            outcome += row.has("offsets") && !offsets.equals(row.get("offsets")) ? " with " + offsets : "";
        } catch (AssertionError | RuntimeException error) {
            outcome = error instanceof AssertionError ? "fails" : "refused";
            message = error.getMessage();
        }
        String about = row.getString("name") + ": " + message;
        assertEquals(row.getString("outcome"), outcome, about);
        assertTrue(message.contains(row.getString("says", "")), about);
        assertTrue(ottla.warnings().toString().contains(row.getString("warns", "")), about);
    }

    private static String responseTo(Ottla ottla, JsonObject http) {
        String url = http.getString("of").equals("proxy") ? ottla.proxyUrl() : ottla.schemaRegistryUrl();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + http.getString("path")));
        if (http.has("body")) {
            request.header("content-type", "application/vnd.kafka.json.v2+json")
                    .POST(HttpRequest.BodyPublishers.ofString(http.getString("body")));
        }
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join().body();
    }

    private static List<Integer> act(Ottla ottla, JsonObject row) {
        if (row.has("http")) {
            String response = responseTo(ottla, row.getObject("http"));
            assertTrue(response.contains(row.getObject("http").getString("has")), response);
        }
        if (row.has("killsController")) {
            Cluster cluster = ottla.cluster();
            int killed = cluster.activeController(Wait.timeout(Duration.ofMinutes(1))).nodeId();
            cluster.killController(killed);
            Wait limit = Wait.timeout(Duration.ofMillis(row.getObject("killsController").getInt("timeoutMs")));
            assertTrue(cluster.activeController(limit).isActive());
            assertEquals(1, cluster.controllers().stream().filter(it -> it.state() == Cluster.State.STOPPED).count());
            assertEquals(Cluster.State.RUNNING, cluster.restartController(killed).state());
            assertEquals(Cluster.State.PAUSED, cluster.pauseController(killed).state());
            assertEquals(Cluster.State.RUNNING, cluster.resumeController(killed).state());
            assertEquals(Cluster.State.STOPPED, cluster.stopController(killed).state());
        }
        if (row.has("topicConfig")) {
            ottla.createTopics(Topic.named("orders").config(row.getObject("topicConfig")));
        }
        if (row.has("records")) {
            ottla.produce("orders", Json.list(row, "records", BehavioursTest::record));
        }
        if (row.has("read")) {
            JsonObject read = row.getObject("read");
            ottla.records(read.getString("topic"), record(read.getObject("match", new JsonObject())));
            if (read.has("thenCreates")) {
                ottla.createTopics(read.getString("topic"));
            }
            ottla.checkReads();
        }
        if (row.has("expire")) {
            ottla.advanceClockAndExpire(Duration.ofMinutes(1), row.getString("expire"));
        }
        if (!row.has("wait")) {
            return List.of();
        }
        CompletableFuture<Void> late = !row.has("later")
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(
                        () -> ottla.produce("orders", Json.list(row, "later", BehavioursTest::record)),
                        CompletableFuture.delayedExecutor(150, TimeUnit.MILLISECONDS));
        try {
            return waitFor(ottla, row.getObject("wait")).stream().map(each -> (int) each.offset()).toList();
        } finally {
            late.join();
        }
    }

    private static List<ReceivedRecord> waitFor(Ottla ottla, JsonObject wait) {
        List<Wait> list = new ArrayList<>();
        wait.keySet().stream().filter(name -> !name.matches("match|list")).forEach(name -> list.add(switch (name) {
            case "count" -> Wait.count(wait.getInt(name));
            case "exact" -> Wait.exact();
            case "ordered" -> Wait.anyOrder();
            case "timeoutMs" -> Wait.timeout(Duration.ofMillis(wait.getInt(name)));
            case "duringMs" -> Wait.during(Duration.ofMillis(wait.getInt(name)));
            default -> throw new UnsupportedOperationException(name);
        }));
        Wait[] options = list.toArray(Wait[]::new);
        return wait.has("list")
                ? ottla.waitForRecords("orders", Json.list(wait, "list", BehavioursTest::record), options)
                : ottla.waitForRecords("orders", record(wait.getObject("match")), options);
    }

    private static TestRecord record(JsonObject json) {
        TestRecord record = json.containsKey("value") ? TestRecord.of(revive(json.get("value"))) : TestRecord.any();
        if (json.has("key")) {
            record = record.key(revive(json.get("key")));
        }
        for (var header : json.getObject("headers", new JsonObject()).entrySet()) {
            record = record.header(header.getKey(), revive(header.getValue()));
        }
        return json.has("where") ? record.where(it -> predicate(json.getObject("where")).test(it.value())) : record;
    }

    private static Predicate<String> predicate(JsonObject json) {
        return text -> {
            if (json.has("$throws")) {
                throw new IllegalStateException(json.getString("$throws"));
            }
            return text.contains(json.getString("$contains"));
        };
    }

    /** Replaces what JSON cannot express. */
    private static Object revive(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(BehavioursTest::revive).toList();
        }
        if (!(value instanceof JsonObject json)) {
            return value;
        }
        if (json.has("$pattern")) {
            return Pattern.compile(json.getString("$pattern"));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        json.forEach((name, each) -> fields.put(name, revive(each)));
        return json.has("$contains") ? predicate(json) : fields;
    }
}
