package ottla.spring;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import ottla.Ottla;
import ottla.OttlaBuilder;

/** The start of Ottla for the settings of Spring's broker. {@code fixedPorts} has those that were asked for. */
record BrokerPlan(OttlaBuilder options, Set<Integer> fixedPorts, boolean isSecure) {
    /** The configs of Spring's broker, where a cluster of Ottla has other defaults. */
    static Map<String, String> defaults(int count, int partitions) {
        return new HashMap<>(Map.of(
                "num.partitions", String.valueOf(partitions),
                "group.initial.rebalance.delay.ms", "0",
                "default.replication.factor", "1",
                "min.insync.replicas", "1",
                "offsets.topic.replication.factor", String.valueOf(count)));
    }

    /** There is one port for each broker, and 0 is a free one. */
    static BrokerPlan of(Map<String, String> configs, int[] ports) {
        boolean isOneByOne = !configs.containsKey("listeners")
                && IntStream.range(0, ports.length).anyMatch(i -> ports[i] != (ports[0] == 0 ? 0 : ports[0] + i));
        int first = isOneByOne ? 0 : ports[0];
        Map<String, String> adapted = BrokerConfigs.adapted(configs, first);
        OttlaBuilder options = Ottla.builder().port(adapted.containsKey("listeners") ? 0 : first);
        adapted.forEach(options::config);
        if (ports.length != 1) {
            options.brokers(ports.length);
        }
        Set<Integer> fixed = BrokerConfigs.fixedPorts(adapted, first, ports.length);
        if (isOneByOne) {
            IntStream.of(ports).forEach(port -> options.flags("--broker-port=" + port));
            fixed = IntStream.of(ports).filter(port -> port != 0).boxed().collect(Collectors.toSet());
        }
        return new BrokerPlan(options, fixed, BrokerConfigs.isSecure(adapted));
    }
}
