package ottla;

import com.grack.nanojson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A running broker or cluster. Several threads can use it. A wait throws an {@link AssertionError} if its condition is
 * false; other failures are an {@link OttlaException}.
 */
public final class Ottla implements AutoCloseable {
    /** A saved state of a broker. */
    public record Snapshot(String id) {}

    /** The time of a broker, and the sum of all its advances. */
    public record Time(Instant now, Duration ahead) {}

    /** The position of a stored record. */
    public record Position(int partition, long offset) {}

    /** A member of a consumer group. */
    public record Member(String memberId, String clientId) {}

    /** The end of a transaction. */
    public enum Outcome { COMMITTED, ABORTED }

    /** Text for the report of a failed test. */
    private static final class LastRequests extends Exception {
        private static final long serialVersionUID = 1L;

        LastRequests(String text) {
            super(text, null, false, false);
        }
    }

    /** That of the control API. */
    private static final int API_VERSION = 2;

    private final BrokerProcess process;
    private final Control control;
    private final JsonObject overview;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    /** Whether this broker or a fork of it may have a read that {@link #checkReads} has not seen. */
    private final AtomicBoolean hasUncheckedReads = new AtomicBoolean();

    Ottla(BrokerProcess process, Control control) {
        this.process = process;
        this.control = control;
        overview = control.overview();
        if (overview.getInt("apiVersion") != API_VERSION) {
            throw new OttlaException(
                    process.origin() + " is from another release than this library: install the same release of both");
        }
        if (control.fork() == null) {
            UncheckedReads.OPEN.add(this);
            TestNames.follow(this);
        }
    }

    /** Starts a broker on a free port, with its data in memory. */
    public static Ottla start() {
        return builder().start();
    }

    /**
     * Attaches to the broker of {@code ottla run} or {@code ottla hunt}, whose control API is in the variable
     * {@code OTTLA_CONTROL_URL}. {@link #close} leaves the broker running.
     */
    public static Ottla attach() {
        String url = System.getenv("OTTLA_CONTROL_URL");
        if (url == null || url.isEmpty()) {
            throw new OttlaException("there is no broker to attach to, because OTTLA_CONTROL_URL is not set: run the"
                    + " tests with `ottla run -- COMMAND`, or give the url of a broker with --control", "notFound");
        }
        // With --secure, `ottla run` names a file in the folder of the keys.
        Path keys = Optional.ofNullable(System.getenv("OTTLA_COMMAND_CONFIG"))
                .map(file -> Path.of(file).getParent())
                .filter(folder -> Files.exists(folder.resolve("librdkafka.conf")))
                .orElse(null);
        return attach(BrokerProcess.attached(url, keys), System.getenv("OTTLA_CONTROL_TOKEN"));
    }

    /** Attaches to the control API at this address, with the token in {@code OTTLA_CONTROL_TOKEN}, if that is set. */
    public static Ottla attach(String url) {
        return attach(url, System.getenv("OTTLA_CONTROL_TOKEN"));
    }

    /** Attaches to the control API at this address, with the token of {@code --control-token}. */
    public static Ottla attach(String url, String token) {
        return attach(BrokerProcess.attached(url, null), token);
    }

    private static Ottla attach(BrokerProcess process, String token) {
        try {
            return new Ottla(process, new Control(process, token));
        } catch (OttlaException error) {
            throw new OttlaException("cannot attach to " + process.controlUrl() + ": " + error.getMessage(), error);
        }
    }

    public static OttlaBuilder builder() {
        return new OttlaBuilder();
    }

    public String bootstrapServers() {
        return overview.getString("bootstrapServers");
    }

    /** The host and port of each broker. */
    public List<String> addresses() {
        return Json.texts(overview, "addresses");
    }

    public String clusterId() {
        return overview.getString("clusterId");
    }

    /** A new map with what a client needs to connect, also with {@link OttlaBuilder#security}. */
    public Map<String, Object> clientProperties() {
        Map<String, Object> properties = new HashMap<>(process.securityProperties("client.properties"));
        properties.put("bootstrap.servers", bootstrapServers());
        if (overview.has("schemaRegistryUrl")) {
            properties.put("schema.registry.url", schemaRegistryUrl());
        }
        return properties;
    }

    /**
     * Like {@link #clientProperties}, with a wrong password, an expired token or a certificate of another authority.
     * Needs {@link OttlaBuilder#security(String)}.
     */
    public Map<String, Object> wrongClientProperties() {
        Map<String, String> wrong = process.securityProperties("wrong/client.properties");
        if (wrong.isEmpty()) {
            throw new IllegalStateException("start the broker with a way of signing in, such as security(\"plain\")");
        }
        Map<String, Object> properties = new HashMap<>(wrong);
        properties.put("bootstrap.servers", bootstrapServers());
        return properties;
    }

    /** Needs {@link OttlaBuilder#schemaRegistry}. */
    public String schemaRegistryUrl() {
        return Optional.ofNullable(overview.getString("schemaRegistryUrl"))
                .orElseThrow(() -> new IllegalStateException("start the broker with schemaRegistry()"));
    }

    /** Needs {@link OttlaBuilder#proxy}. */
    public String proxyUrl() {
        return Optional.ofNullable(overview.getString("proxyUrl"))
                .orElseThrow(() -> new IllegalStateException("start the broker with proxy()"));
    }

    /** The APIs and versions of {@link OttlaBuilder#release} that Ottla does not have. */
    public List<String> missing() {
        return Json.texts(overview, "missing");
    }

    /** The last lines that the broker has printed. */
    public String log() {
        return process.output();
    }

    void logWarningsOfStart() {
        if (overview.getBoolean("hasWarnings")) {
            warnings();
        }
    }

    /** All that the broker has said about probable mistakes of the test. The logger {@code ottla} gets them too. */
    public List<String> warnings() {
        control.call("warnings");
        return List.copyOf(control.warnings());
    }

    void setGate(Control.Gate gate) {
        control.gate().set(gate);
    }

    void nameTest(String test) {
        if (!isClosed.get() && !process.isStopped()) {
            control.nameTest(test);
        }
    }

    /** For the beginning of a test: throws if the broker has died or hangs, but not if it is closed. */
    public void checkAlive() {
        if (isClosed.get() || process.isStopped()) {
            return;
        }
        try {
            control.overview();
        } catch (OttlaException error) {
            // An error without a cause is a response.
            if (error.getCause() != null) {
                throw new OttlaException("the broker has died or stopped answering before this test:\n" + log(), error);
            }
        }
    }

    /**
     * For the end of a test: logs new warnings, and attaches the last requests to its failure, if that is not null.
     * Throws like {@link #checkReads}.
     */
    public void report(Throwable failure) {
        killIfFrozen();
        try {
            String text = failure == null ? "" : transcript();
            if (!text.isEmpty()) {
                failure.addSuppressed(new LastRequests(bootstrapServers() + "\n" + text));
            }
            warnings();
        } catch (OttlaException error) {
            // The test has stopped the broker, so there is nothing to report.
        }
        checkAtEnd();
    }

    public Cluster cluster() {
        return new Cluster(control);
    }

    /** Stops the broker and its forks after {@link #checkReads}, and waits until they have ended. Can be repeated. */
    @Override
    public void close() {
        try {
            checkAtEnd();
        } finally {
            UncheckedReads.OPEN.remove(this);
            TestNames.unfollow(this);
            if (control.fork() == null) {
                process.stop();
                process.checkStopped();
            } else if (!isClosed.getAndSet(true) && process.isRunning()) {
                control.call("stop");
            }
        }
    }

    /** Removes records, faults and recorded requests. Clients stay connected. */
    public void clear() {
        control.call("clear");
    }

    /** Closes the connections of clients, and returns to the state after the start. */
    public void reset() {
        control.call("reset");
    }

    public Snapshot snapshot() {
        return new Snapshot(control.call("snapshot").getString("snapshot"));
    }

    public void restore(Snapshot snapshot) {
        control.call("restore", Json.of("snapshot", snapshot.id()));
    }

    /** Frees the memory of a snapshot, which otherwise stays until the broker stops. */
    public void removeSnapshot(Snapshot snapshot) {
        control.call("snapshot/remove", Json.of("snapshot", snapshot.id()));
    }

    /** Starts another broker with the same state. */
    public Ottla fork() {
        hasUncheckedReads.set(true);
        return new Ottla(process, control.of(control.call("fork")));
    }

    public Ottla fork(Snapshot snapshot) {
        hasUncheckedReads.set(true);
        return new Ottla(process, control.of(control.call("fork", Json.of("snapshot", snapshot.id()))));
    }

    public void createTopics(String... names) {
        control.call("createTopics", Json.of("topics", List.of(names)));
    }

    public void createTopics(Topic... topics) {
        control.call("createTopics", Json.of("topics", Stream.of(topics).map(Topic::properties).toList()));
    }

    /** Moves the time of the broker forward. Connected members of groups do not time out. */
    public Time advanceClock(Duration duration) {
        return advance(duration, false);
    }

    /** Also lets the connected members of these groups time out; without groups, those of all. */
    public Time advanceClockAndExpire(Duration duration, String... groups) {
        return advance(duration, groups.length == 0 ? Boolean.TRUE : List.of(groups));
    }

    /** Appends records with these values. A missing topic is created. */
    public List<Position> produce(String topic, String... values) {
        return produce(topic, Stream.of(values).map(TestRecord::of).toArray(TestRecord[]::new));
    }

    public List<Position> produce(String topic, TestRecord... records) {
        return produce(topic, List.of(records));
    }

    public List<Position> produce(String topic, List<TestRecord> records) {
        Json request = Json.of("topic", topic)
                .with("records", records.stream().map(each -> each.properties(topic, null)).toList());
        JsonObject answer = control.call("produce", request);
        return Json.list(answer, "records", each -> new Position(each.getInt("partition"), each.getLong("offset")));
    }

    /** The committed records of a topic, by partition and offset. */
    public List<ReceivedRecord> records(String topic) {
        hasUncheckedReads.set(true);
        return Json.list(control.call("records", Json.of("topic", topic)), "records", ReceivedRecord::of);
    }

    public List<ReceivedRecord> records(String topic, TestRecord match) {
        return read("records", Json.of("topic", topic), predicates -> match.properties(topic, predicates));
    }

    /**
     * Throws if a read has overlooked the records of a similar topic, or its match has another encoding. The read
     * cannot tell at once, because the application may still create the topic. The end of a test calls this.
     */
    public void checkReads() {
        hasUncheckedReads.set(false);
        control.call("checkReads");
    }

    /** Waits for matching records; earlier ones count too. Takes a count, exact and during of {@link Wait}. */
    public List<ReceivedRecord> waitForRecords(String topic, TestRecord match, Wait... options) {
        return read("waitForRecords", Json.of("topic", topic).with(options),
                predicates -> match.properties(topic, predicates));
    }

    /** Waits for one record for each match, in their order. Takes anyOrder, exact and during of {@link Wait}. */
    public List<ReceivedRecord> waitForRecords(String topic, List<TestRecord> matches, Wait... options) {
        return read("waitForRecords", Json.of("topic", topic).with(options),
                predicates -> matches.stream().map(each -> each.properties(topic, predicates)).toList());
    }

    public void waitForTopic(String topic, Wait... options) {
        control.call("waitForTopic", Json.of("topic", topic).with(options));
    }

    /** Waits until the group is stable. Takes {@link Wait#members}. */
    public List<Member> waitForGroup(String group, Wait... options) {
        JsonObject answer = control.call("waitForGroup", Json.of("group", group).with(options));
        return Json.list(answer, "members", each -> new Member(each.getString("memberId"), each.getString("clientId")));
    }

    /** Waits until the group has read and committed everything. Takes {@link Wait#topics}. */
    public void waitForZeroLag(String group, Wait... options) {
        control.call("waitForZeroLag", Json.of("group", group).with(options));
    }

    /** Waits until the last transaction of the producer has ended. */
    public Outcome waitForTransaction(String id, Wait... options) {
        JsonObject answer = control.call("waitForTransaction", Json.of("transactionalId", id).with(options));
        return "committed".equals(answer.getString("result")) ? Outcome.COMMITTED : Outcome.ABORTED;
    }

    /** Makes requests fail. The first rule that matches applies. */
    public Fault addFault(FaultRule rule) {
        return new Fault(control, control.call("addFault", rule.json()).getString("fault"));
    }

    public void clearFaults() {
        control.call("clearFaults");
    }

    /** What clients have done that would hurt in production, except for the allowed kinds. */
    public List<Finding> findings(String... allow) {
        return Json.list(control.call("findings", Json.of("allow", List.of(allow))), "findings", Finding::of);
    }

    /** Throws an {@link AssertionError} if there are findings other than the allowed kinds. */
    public void assertNoFindings(String... allow) {
        JsonObject answer = control.call("findings", Json.of("allow", List.of(allow)));
        if (!answer.getArray("findings").isEmpty()) {
            throw new AssertionError(answer.getString("text"));
        }
    }

    /** Makes the broker often do what a healthy cluster does rarely. Returns the random seed. */
    public int startTurbulence() {
        return control.call("startTurbulence").getInt("seed");
    }

    public void startTurbulence(int seed) {
        control.call("startTurbulence", Json.of("seed", seed));
    }

    /** Ends the turbulence. Can be repeated. */
    public Turbulence stopTurbulence() {
        return Turbulence.of(control.call("stopTurbulence"));
    }

    /** One line for each state change of a group, with its reason. */
    public String explain(String group) {
        return control.call("explain", Json.of("group", group)).getString("text");
    }

    /** The recorded requests of clients with their answers, oldest first. */
    public List<RecordedRequest> requests() {
        return Json.list(control.call("requests"), "requests", RecordedRequest::of);
    }

    public List<RecordedRequest> requests(int last) {
        return Json.list(control.call("requests", Json.of("last", last)), "requests", RecordedRequest::of);
    }

    /** The last requests as text, for the output of a failed test. */
    public String transcript() {
        return control.call("transcript").getString("text");
    }

    public String transcript(int last) {
        return control.call("transcript", Json.of("last", last)).getString("text");
    }

    /** Removes the recorded requests, which {@link #reset} and {@link #restore} keep. */
    public void clearRequests() {
        control.call("clearRequests");
    }

    /** Throws for a mistake, and for reads that the process cannot check any more. */
    void checkAtEnd() {
        boolean hasRead = hasUncheckedReads.getAndSet(false);
        if (isClosed.get() || process.isStopped()) {
            return;
        }
        killIfFrozen();
        try {
            if (process.isRunning()) {
                checkReads();
                return;
            }
        } catch (OttlaException error) {
            if (error.getCause() == null) {
                if (error.code().equals("failed")) {
                    throw error;
                }
                // A fork ends with the broker from which it was made.
                return;
            }
        }
        if (hasRead && !process.isStopped()) {
            throw new OttlaException("the reads of the test are not checked, because the broker has died or hangs");
        }
    }

    /** Otherwise each call at the end of a test would wait for its own time limit. */
    private void killIfFrozen() {
        if (control.isFrozen()) {
            process.kill();
        }
    }

    private Time advance(Duration duration, Object expire) {
        JsonObject time = control.call("clock/advance", Json.of("duration", duration).with("expire", expire));
        return new Time(Instant.ofEpochMilli(time.getLong("now")), Duration.ofMillis(time.getLong("ahead")));
    }

    private List<ReceivedRecord> read(String operation, Json parameters, Function<Predicates, Object> match) {
        Predicates predicates = new Predicates();
        Json request = predicates.addTo(parameters.with("match", match.apply(predicates)));
        hasUncheckedReads.set(true);
        JsonObject answer = control.call(operation, request);
        while (answer.has("questions")) {
            List<Boolean> answers = Json.list(answer, "questions", predicates::answer);
            Json step = Json.of("wait", answer.getString("wait")).with("answers", answers);
            answer = control.call("wait/answer", step, request);
        }
        return Json.list(answer, "records", ReceivedRecord::of);
    }
}
