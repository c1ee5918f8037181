package ottla.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/** Warns of properties that lead clients elsewhere. It is no failure: a test can have a proxy or a second broker. */
record OtherAddresses(ConfigurableApplicationContext context, OttlaKafkaBroker broker, boolean hasConnectionDetails)
        implements ApplicationListener<ContextRefreshedEvent> {
    /** Not earlier, because beans can add dynamic properties. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() != context || broker.running().isEmpty()) {
            return;
        }
        for (String client : List.of("", "producer.", "consumer.", "admin.", "streams.")) {
            String key = "spring.kafka." + client + "bootstrap-servers";
            // If the test has chosen another key, the common one can still have the broker of an earlier class.
            if (!client.isEmpty() || broker.addressProperties().containsKey(key)) {
                check(key);
            }
            check("spring.kafka." + client + "properties.bootstrap.servers");
        }
    }

    private void check(String key) {
        String value = valueOf(key);
        List<String> addresses = broker.ottla().addresses();
        Stream<String> listeners = broker.fixedPorts().stream().map(port -> "localhost:" + port);
        List<String> own = Stream.concat(addresses.stream(), listeners).map(OtherAddresses::normalized).toList();
        if (!value.isBlank() && Stream.of(value.split(",")).map(OtherAddresses::normalized).noneMatch(own::contains)) {
            Warnings.warn(key + " is " + value + ", but the embedded broker is at " + String.join(",", addresses)
                    + (hasConnectionDetails ? ", and serviceConnection applies only to Spring Boot's clients" : "")
                    + "; to use that broker, set the property to ${spring.embedded.kafka.brokers} in the test");
        }
    }

    private String valueOf(String key) {
        try {
            String value = context.getEnvironment().getProperty(key);
            // A list in YAML has a key for each element.
            return value != null ? value : context.getEnvironment().getProperty(key + "[0]", "");
        } catch (RuntimeException error) {
            // No client can have used a value that cannot be resolved.
            return "";
        }
    }

    private static String normalized(String address) {
        return address.trim().replaceFirst("^\\w+://", "").replace("127.0.0.1:", "localhost:");
    }
}
