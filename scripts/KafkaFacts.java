import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints the configs and error codes of the Kafka on the class path for kafka-changes.ts: on each line a name, a tab and a description. */
public class KafkaFacts {
  public static void main(String[] args) {
    Map<String, ConfigDef> kinds = Map.of(
        "broker", AbstractKafkaConfig.CONFIG_DEF,
        "topic", LogConfig.configDefCopy(),
        "group", GroupConfig.CONFIG_DEF,
        "client-metrics", ClientMetricsConfigs.configDef());
    kinds.forEach((kind, definitions) -> definitions.configKeys().forEach((name, key) -> {
      String initial = key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
      System.out.printf("%s config %s\t%s, default %s%n", kind, name, key.type.name().toLowerCase(), initial);
    }));
    for (Errors error : Errors.values()) {
      String retriable = error.exception() instanceof RetriableException ? ", retriable" : "";
      System.out.printf("error code %d\t%s%s%n", error.code(), error.name(), retriable);
    }
  }
}
