import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Needs 4 s between its assignment and its request for offsets, and prints the orders. Arguments: bootstrap servers, group protocol. */
public class SlowBilling implements ConsumerRebalanceListener {
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        try {
            if (!partitions.isEmpty()) Thread.sleep(4_000);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    public static void main(String[] args) {
        Map<String, Object> configs = Map.of("bootstrap.servers", args[0], "group.id", "billing", "group.protocol", args[1]);
        var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"), new SlowBilling());
        while (true) {
            for (var order : consumer.poll(Duration.ofSeconds(1))) System.out.println(order.value());
        }
    }
}
