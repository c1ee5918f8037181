package ottla.switching;

import ottla.spring.SpringBrokers;

/** The hooks of Spring's broker classes. It is not for use in tests. */
public final class SpringClasses {
    /** The last ones return or change objects of Apache Kafka's server. */
    static final String METHODS = "afterPropertiesSet|destroy|getBrokersAsString|getBrokerAddress|addTopics.*"
            + "|getCluster|getKafkaServers?|bounce|restart|getZookeeper(ConnectionString)?|getZooKeeperClient";

    private SpringClasses() {}

    public static Object intercept(Object broker, String method, Object[] arguments) throws Throwable {
        if (!Switch.isOn()) {
            return Switch.PROCEED;
        }
        if (!method.equals("destroy") && apacheKafka(broker) != null) {
            throw new IllegalStateException("Spring's broker has started Apache Kafka before ottla-switch could act."
                    + " Run the tests on the JUnit Platform, with junit-vintage-engine or testng-engine; "
                    + Switch.WAY_BACK);
        }
        return switch (method) {
            case "afterPropertiesSet" -> SpringBrokers.start(broker);
            case "destroy" -> {
                SpringBrokers.stop(broker);
                yield Switch.PROCEED;
            }
            case "getBrokersAsString" ->
                    SpringBrokers.hasZooKeeper(broker) ? Switch.PROCEED : SpringBrokers.of(broker).bootstrapServers();
            case "getBrokerAddress" -> ((Object[]) Members.call(broker, "getBrokerAddresses"))[(int) arguments[0]];
            case "addTopics", "addTopicsWithResults" -> Switch.PROCEED;
            default -> throw Switch.refusal(method + "(), which needs Apache Kafka's server");
        };
    }

    /** Null unless the broker runs. */
    public static Object server(Object broker) throws IllegalAccessException {
        return Switch.isOn() ? SpringBrokers.running(broker) : apacheKafka(broker);
    }

    private static Object apacheKafka(Object broker) throws IllegalAccessException {
        return Members.get(broker, SpringBrokers.hasZooKeeper(broker) ? "zookeeper" : "cluster");
    }
}
