package ottla;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Selects requests and changes them: {@code FaultRule.on("Produce").error("NOT_LEADER_OR_FOLLOWER").times(2)}. */
public final class FaultRule {
    private final Json json;

    private FaultRule(Json json) {
        this.json = json;
    }

    /** Selects the requests of these APIs, by Kafka's names; without any, all requests. Each method returns a copy. */
    public static FaultRule on(String... apis) {
        return new FaultRule(apis.length == 0 ? Json.EMPTY : Json.of("api", List.of(apis)));
    }

    public FaultRule version(int version) {
        return with("version", version);
    }

    public FaultRule clientId(String clientId) {
        return with("clientId", clientId);
    }

    public FaultRule topic(String topic) {
        return with("topic", topic);
    }

    public FaultRule partition(int partition) {
        return with("partition", partition);
    }

    public FaultRule group(String group) {
        return with("group", group);
    }

    public FaultRule transactionalId(String transactionalId) {
        return with("transactionalId", transactionalId);
    }

    public FaultRule nodeId(int nodeId) {
        return with("nodeId", nodeId);
    }

    /** Changes only the n-th matching request, from 1. */
    public FaultRule call(int call) {
        return with("call", call);
    }

    /** Changes at most this many requests. */
    public FaultRule times(int times) {
        return with("times", times);
    }

    /** Changes this share of the matching requests, from 0 to 1. */
    public FaultRule probability(double probability) {
        return with("probability", probability);
    }

    /** The same seed selects the same requests. */
    public FaultRule seed(int seed) {
        return with("seed", seed);
    }

    /** Responds with this error of Kafka, without handling the request. */
    public FaultRule error(String name) {
        return with("error", name);
    }

    public FaultRule error(int code) {
        return with("error", code);
    }

    public FaultRule delay(Duration delay) {
        return with("delay", delay);
    }

    /** Closes the connection without handling the request. */
    public FaultRule closeBefore() {
        return with("close", "before");
    }

    /** Handles the request, and closes the connection instead of responding. */
    public FaultRule closeAfter() {
        return with("close", "after");
    }

    /** Sends only this many bytes of the response. */
    public FaultRule truncate(int bytes) {
        return with("truncate", bytes);
    }

    /** Responds with these fields. */
    public FaultRule answer(Map<String, ?> fields) {
        return with("answer", fields);
    }

    /** Never responds. */
    public FaultRule noAnswer() {
        return with("answer", false);
    }

    /** Asks the client to pause. */
    public FaultRule throttle(Duration throttle) {
        return with("throttle", throttle);
    }

    /** Lets the broker handle the request before it responds with the error, so that a write is stored. */
    public FaultRule handled() {
        return with("handled", true);
    }

    /** Gives the first batch of a Fetch or ShareFetch response a wrong checksum. */
    public FaultRule corrupt() {
        return with("corrupt", true);
    }

    /** Limits a Fetch response. Its first batch is always whole. */
    public FaultRule maxBytes(int bytes) {
        return with("maxBytes", bytes);
    }

    /** Lets "leaderMoves", "coordinatorMoves" or "memberExpires" happen before the request is handled. */
    public FaultRule event(String event) {
        return with("event", event);
    }

    /** Makes {@code read}, {@code write} or {@code sync} fail. */
    public FaultRule disk(String operation) {
        return with("disk", operation);
    }

    /** Makes the remote storage in memory "unreachable", "denied", "full", "slow", "absent" or "damaged". */
    public FaultRule remoteStorage(String failure) {
        return with("remoteStorage", failure);
    }

    @Override
    public String toString() {
        return json.properties().toString();
    }

    static FaultRule of(Map<String, Object> properties) {
        return new FaultRule(new Json(properties));
    }

    Json json() {
        return json;
    }

    private FaultRule with(String name, Object value) {
        return new FaultRule(json.with(name, value));
    }
}
