package ottla.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Adapts broker properties that were written for Spring's broker, whose listeners are EXTERNAL and CONTROLLER. */
final class BrokerConfigs {
    private static final String LISTENERS = "listeners";
    private static final String PROTOCOLS = "listener.security.protocol.map";

    private BrokerConfigs() {}

    /** The result has {@code listeners} only if the properties need that. */
    static Map<String, String> adapted(Map<String, String> given, int port) {
        Map<String, String> configs = new HashMap<>(given);
        for (String name : List.of("log.dir", "log.dirs")) {
            if (configs.remove(name) != null) {
                Warnings.warn("the broker property " + name + " has no effect: the data is in memory");
            }
        }
        String listeners = configs.getOrDefault(LISTENERS, "");
        // Apache Kafka ignores it too. Many tests set it beside listeners.
        String ignored = configs.remove("port");
        if (ignored != null && !listeners.contains(":" + ignored.trim()) && !ignored.trim().equals("" + port)) {
            Warnings.warn("the broker property port has no effect: use the attribute ports, or listeners");
        }
        if (port != 0 && !listeners.isEmpty() && !listeners.contains(":" + port)) {
            Warnings.warn("ports has no effect, because the broker property listeners has the ports");
        }
        if (listeners.isEmpty() && configs.entrySet().stream().anyMatch(BrokerConfigs::namesExternal)) {
            configs.put(LISTENERS, "EXTERNAL://localhost:" + port);
        }
        if (configs.getOrDefault(LISTENERS, "").contains("EXTERNAL://")) {
            String protocols = configs.getOrDefault(PROTOCOLS, "PLAINTEXT:PLAINTEXT");
            configs.put(PROTOCOLS, Stream.of("EXTERNAL:", "CONTROLLER:")
                    .filter(name -> !protocols.contains(name))
                    .reduce(protocols, (all, name) -> all + "," + name + "PLAINTEXT"));
            if (!configs.containsKey("security.inter.broker.protocol")) {
                configs.putIfAbsent("inter.broker.listener.name", "EXTERNAL");
            }
        }
        return configs;
    }

    /** The ports that these adapted configs require for clients. */
    static Set<Integer> fixedPorts(Map<String, String> configs, int port, int count) {
        String listeners = configs.getOrDefault(LISTENERS, ":" + port).replaceAll("CONTROLLER://[^,]*", "");
        return Pattern.compile(":(\\d{1,5})\\s*(,|$)").matcher(listeners).results()
                .map(found -> Integer.parseInt(found.group(1)))
                .filter(first -> first != 0)
                .flatMap(first -> IntStream.range(first, first + count).boxed())
                .collect(Collectors.toSet());
    }

    /** Whether the first listener for clients in these adapted configs requires TLS or SASL. */
    static boolean isSecure(Map<String, String> configs) {
        String listeners = configs.getOrDefault(LISTENERS, "PLAINTEXT:").replaceAll("CONTROLLER://[^,]*,?", "");
        String name = listeners.split(":")[0].trim();
        return Stream.of(configs.getOrDefault(PROTOCOLS, "").split(","))
                .map(pair -> pair.trim().split("\\s*:\\s*"))
                .filter(pair -> pair.length == 2 && pair[0].equalsIgnoreCase(name))
                .map(pair -> pair[1])
                .findFirst()
                .orElse(name)
                .matches("(?i)SSL|SASL_.*");
    }

    private static boolean namesExternal(Map.Entry<String, String> config) {
        String text = config.toString().toLowerCase(Locale.ROOT);
        return config.getKey().contains("listener") && text.matches("(?s).*\\bexternal\\b.*");
    }
}
