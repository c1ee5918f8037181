import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A member of a share group. ledger.ts describes what it does and prints. Arguments: servers, group, topic. */
public class ShareMember {
    public static void main(String[] args) {
        Map<String, Object> configs = Map.of(
            "bootstrap.servers", args[0], "group.id", args[1], "share.acknowledgement.mode", "explicit", "max.poll.records", 20);
        try (var consumer = new KafkaShareConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(args[2]));
            while (true) {
                var records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) {
                    System.out.println("idle " + System.currentTimeMillis());
                    continue;
                }
                var accepted = new ArrayList<ConsumerRecord<byte[], byte[]>>();
                for (var record : records) {
                    print("delivered", record);
                    boolean isReleased = record.offset() % 25 == 0 && record.deliveryCount().orElseThrow() == 1;
                    consumer.acknowledge(record, isReleased ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                    if (!isReleased) accepted.add(record);
                }
                consumer.commitSync(Duration.ofSeconds(30)).forEach((partition, error) -> {
                    for (var record : accepted)
                        if (error.isEmpty() && record.partition() == partition.partition()) print("confirmed", record);
                });
            }
        }
    }

    private static void print(String what, ConsumerRecord<?, ?> record) {
        System.out.printf(
            "%s %d %d %d %d%n", what, System.currentTimeMillis(), record.partition(), record.offset(), record.deliveryCount().orElseThrow());
    }
}
