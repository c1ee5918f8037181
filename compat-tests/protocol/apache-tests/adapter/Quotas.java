package adapter;

import com.yammer.metrics.core.Histogram;
import java.lang.management.ManagementFactory;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import javax.management.*;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.*;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.*;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.objenesis.ObjenesisHelper;

/** The quotas in a node's metadata, and as its throttle metrics the throttle times that the clients of the test have received. */
final class Quotas {
    private final Node node;

    Quotas(Node node) { this.node = node; }

    Object managers() throws Exception {
        Class<?> bytes = Facade.find("org.apache.kafka.server.quota.ClientQuotaManager", "kafka.server.ClientQuotaManager");
        Object[] managers = {manager("consumer_byte_rate").as(bytes), manager("producer_byte_rate").as(bytes),
            manager("request_percentage").as(kafka.server.ClientRequestQuotaManager.class)};
        var constructor = Facade.find("kafka.server.QuotaFactory$QuotaManagers").getConstructors()[0];
        return constructor.newInstance(Arrays.copyOf(managers, constructor.getParameterCount()));
    }

    private Facade manager(String key) {
        return Facade.of("quota", a -> Quota.upperBound(limit(key, a[0] instanceof KafkaPrincipal p ? p.getName() : (String) a[0], (String) a[1])));
    }

    /** The most specific quota applies. Null names the default entity; an empty name leaves the type out. */
    private double limit(String key, String user, String clientId) throws Exception {
        var entities = node.metadata.image().clientQuotas().entities();
        for (String ofUser : Arrays.asList(user, null, "")) {
            for (String ofClient : Arrays.asList(clientId, null, "")) {
                var names = new HashMap<String, String>();
                if (!"".equals(ofUser)) names.put(ClientQuotaEntity.USER, ofUser);
                if (!"".equals(ofClient)) names.put(ClientQuotaEntity.CLIENT_ID, ofClient);
                var quotas = entities.get(new ClientQuotaEntity(names));
                if (quotas == null) continue;
                for (var quota : quotas.toDescribeValues()) if (quota.key().equals(key)) return quota.value();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Metrics is final and the clients need the real class, so only its map is replaced. */
    static Metrics metrics() throws Exception {
        if (StackWalker.getInstance().walk(s -> s.noneMatch(f -> f.getClassName().endsWith(".QuotaTestClients")))) throw Facade.internals("BrokerServer.metrics");
        Metrics metrics = ObjenesisHelper.newInstance(Metrics.class);
        set(metrics, "config", new MetricConfig());
        set(metrics, "metrics", new ConcurrentHashMap<MetricName, KafkaMetric>() {
            @Override public KafkaMetric get(Object name) { return throttleTime((MetricName) name); }
        });
        return metrics;
    }

    private static void set(Metrics metrics, String name, Object value) throws Exception {
        var field = Metrics.class.getDeclaredField(name);
        field.setAccessible(true);
        field.set(metrics, value);
    }

    private static KafkaMetric throttleTime(MetricName name) {
        if (!name.name().equals("throttle-time") || !name.group().matches("Produce|Fetch")) throw Facade.internals("the metric " + name.group() + " " + name.name());
        boolean isProduce = name.group().equals("Produce");
        double longestMs = isProduce ? ofClients("kafka.producer:type=producer-metrics,client-id=*", "produce-throttle-time-max")
            : ofClients("kafka.consumer:type=consumer-fetch-manager-metrics,client-id=*", "fetch-throttle-time-max");
        var tags = new LinkedHashMap<>(Map.of("request", isProduce ? "Produce" : "FetchConsumer"));
        Histogram ofRequests = KafkaYammerMetrics.defaultRegistry().newHistogram(
            KafkaYammerMetrics.getMetricName("kafka.network", "RequestMetrics", "ThrottleTimeMs", tags), true);
        ofRequests.clear();
        ofRequests.update((long) longestMs);
        return new KafkaMetric(name, name, (Measurable) (config, now) -> longestMs > 0 ? longestMs : Double.NaN, new MetricConfig(), Time.SYSTEM);
    }

    private static double ofClients(String beans, String attribute) {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        try {
            double longest = 0;
            for (ObjectName bean : server.queryNames(new ObjectName(beans), null)) {
                if (server.getAttribute(bean, attribute) instanceof Double value && value > longest) longest = value;
            }
            return longest;
        } catch (JMException error) {
            throw new IllegalStateException(error);
        }
    }
}
