import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Arguments: bootstrap servers, and the name of the topic and the group. All else has its default. */
public class VerdictConsumer {
    public static void main(String[] args) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", args[0], "group.id", args[1]);
        var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(args[1]));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                if (record.value().equals("crash")) throw new IllegalStateException("crash");
                if (record.value().equals("hang")) Thread.sleep(Long.MAX_VALUE);
            }
        }
    }
}
