package ottla;

import com.grack.nanojson.JsonObject;
import java.util.List;
import java.util.Locale;

/** The operations that need {@link OttlaBuilder#brokers}. Node ids start at 1. */
public final class Cluster {
    /** Stands for the controller in {@link #cut}. */
    public static final int CONTROLLER = -1;

    /** The state of a broker. */
    public enum State { RUNNING, PAUSED, STOPPED }

    /** One broker, at the time of a call. */
    public record Broker(int nodeId, String address, State state) {
        static Broker of(JsonObject json) {
            State state = State.valueOf(json.getString("state").toUpperCase(Locale.ROOT));
            return new Broker(json.getInt("nodeId"), json.getString("address"), state);
        }
    }

    private final Control control;

    Cluster(Control control) {
        this.control = control;
    }

    public List<Broker> brokers() {
        return Json.list(control.call("brokers"), "brokers", Broker::of);
    }

    /** Waits until the partition has a running leader. */
    public Broker leader(String topic, int partition, Wait... options) {
        return Broker.of(control.call("leader", Json.of("topic", topic).with("partition", partition).with(options)));
    }

    /** Waits until all replicas of all topics are in sync. */
    public void waitForReplicas(Wait... options) {
        control.call("waitForReplicas", Json.EMPTY.with(options));
    }

    public void waitForReplicas(String topic, Wait... options) {
        control.call("waitForReplicas", Json.of("topic", topic).with(options));
    }

    /** Ends a broker at once, like kill -9. */
    public Broker kill(int nodeId) {
        return Broker.of(control.call("broker/kill", Json.of("nodeId", nodeId)));
    }

    /** Stops a broker after others have taken over its partitions. */
    public Broker stop(int nodeId) {
        return Broker.of(control.call("broker/stop", Json.of("nodeId", nodeId)));
    }

    /** Starts a broker with its data, and stops it first if it runs. */
    public Broker restart(int nodeId) {
        return Broker.of(control.call("broker/restart", Json.of("nodeId", nodeId)));
    }

    /** Suspends a broker with open connections, like kill -STOP. */
    public Broker pause(int nodeId) {
        return Broker.of(control.call("broker/pause", Json.of("nodeId", nodeId)));
    }

    public Broker resume(int nodeId) {
        return Broker.of(control.call("broker/resume", Json.of("nodeId", nodeId)));
    }

    /** Stops the traffic between these nodes and all others. Clients still reach every broker. */
    public void cut(List<Integer> nodes) {
        control.call("cut", Json.of("nodes", side(nodes)));
    }

    public void cut(List<Integer> nodes, List<Integer> from) {
        control.call("cut", Json.of("nodes", side(nodes)).with("from", side(from)));
    }

    /** Ends all cuts. */
    public void heal() {
        control.call("heal");
    }

    private static List<Object> side(List<Integer> nodes) {
        return nodes.stream().<Object>map(node -> node == CONTROLLER ? "controller" : node).toList();
    }
}
