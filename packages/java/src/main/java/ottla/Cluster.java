package ottla;

import com.grack.nanojson.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The operations that need {@link OttlaBuilder#brokers}. Node ids start at 1, or at 0 for an embedded broker of Spring.
 * Those of controllers start at 3000.
 */
public final class Cluster {
    /** Stands for the active controller in {@link #cut}. */
    public static final int CONTROLLER = -1;
    /** Stands for the store that several controllers share. */
    public static final int STORE = -2;

    /** The state of a node. */
    public enum State { RUNNING, PAUSED, STOPPED }

    /** One broker, at the time of a call. */
    public record Broker(int nodeId, String address, State state) {
        static Broker of(JsonObject json) {
            State state = State.valueOf(json.getString("state").toUpperCase(Locale.ROOT));
            return new Broker(json.getInt("nodeId"), json.getString("address"), state);
        }
    }

    /** One controller, at the time of a call. */
    public record Controller(int nodeId, State state, boolean isActive) {
        static Controller of(JsonObject json) {
            State state = State.valueOf(json.getString("state").toUpperCase(Locale.ROOT));
            return new Controller(json.getInt("nodeId"), state, json.getBoolean("isActive"));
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

    public List<Controller> controllers() {
        return Json.list(control.call("controllers"), "controllers", Controller::of);
    }

    /** Waits until a controller leads; by default, for 15 seconds. */
    public Controller activeController(Wait... options) {
        return Controller.of(control.call("activeController", Json.EMPTY.with(options)));
    }

    /** Ends a controller at once, like kill -9. */
    public Controller killController(int nodeId) {
        return Controller.of(control.call("controller/kill", Json.of("nodeId", nodeId)));
    }

    /** Stops a controller, and lets another one take over. */
    public Controller stopController(int nodeId) {
        return Controller.of(control.call("controller/stop", Json.of("nodeId", nodeId)));
    }

    /** Starts a controller with its data, and stops it first if it runs. */
    public Controller restartController(int nodeId) {
        return Controller.of(control.call("controller/restart", Json.of("nodeId", nodeId)));
    }

    /** Suspends a controller with open connections, like kill -STOP. */
    public Controller pauseController(int nodeId) {
        return Controller.of(control.call("controller/pause", Json.of("nodeId", nodeId)));
    }

    /** Lets a paused controller continue. */
    public Controller resumeController(int nodeId) {
        return Controller.of(control.call("controller/resume", Json.of("nodeId", nodeId)));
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
        Map<Integer, Object> names = Map.of(CONTROLLER, "controller", STORE, "store");
        return nodes.stream().map(node -> names.getOrDefault(node, node)).toList();
    }
}
