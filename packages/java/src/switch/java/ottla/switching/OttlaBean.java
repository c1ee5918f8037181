package ottla.switching;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import ottla.ContainerBrokers;
import ottla.Ottla;
import ottla.spring.SpringBrokers;

/** Gives a context the bean {@link Ottla} of its switched broker. A record, so that Spring can reuse contexts. */
record OttlaBean() implements ContextCustomizer {
    private static final String EMBEDDED = "embeddedKafka";

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        context.addBeanFactoryPostProcessor(beans -> {
            if (beans.getBeanNamesForType(Ottla.class, true, false).length == 0) {
                beans.registerSingleton("switchedOttla", new Factory(context));
            }
        });
    }

    /** Spring asks a factory only if a test needs the bean, and does not close its product. */
    private record Factory(ConfigurableApplicationContext context) implements FactoryBean<Ottla> {
        @Override
        public Ottla getObject() {
            return find(context);
        }

        @Override
        public Class<?> getObjectType() {
            return Ottla.class;
        }
    }

    /** Cached contexts keep their brokers running, so the one that this context names comes first. */
    private static Ottla find(ConfigurableApplicationContext context) {
        if (context.containsBean(EMBEDDED)) {
            return SpringBrokers.of(context.getBean(EMBEDDED));
        }
        List<Candidate> all = new ArrayList<>();
        SpringBrokers.running().forEach(broker -> all.add(new Candidate(List.of(port(broker)), () -> broker)));
        if (Switch.hasClass("org/testcontainers/DockerClientFactory")) {
            ContainerBrokers.ports()
                    .forEach((url, ports) -> all.add(new Candidate(ports, () -> ContainerBrokers.attach(url))));
        }
        String named = SpringBrokers.addressesOf(context) + ",";
        List<Candidate> own = all.stream()
                .filter(each -> each.ports().stream().anyMatch(port -> named.contains(":" + port + ",")))
                .toList();
        if ((own.isEmpty() ? all : own).size() != 1) {
            throw new IllegalStateException("ottla-switch runs " + all.size() + " brokers on the host, and the bean"
                    + " Ottla needs one: name it in spring.kafka.bootstrap-servers, or with @ServiceConnection");
        }
        return (own.isEmpty() ? all : own).get(0).broker().get();
    }

    private record Candidate(List<Integer> ports, Supplier<Ottla> broker) {}

    private static int port(Ottla broker) {
        return Integer.parseInt(broker.addresses().get(0).replaceAll(".*:", ""));
    }
}
