import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/** Creates topics for the suites' Java programs. */
final class Topics {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /**
     * Creates topics, and waits until each leader responds. Apache Kafka's broker learns of a topic after the response. If it refuses a
     * producer's first batch meanwhile and stores the second, 4.4 refuses every retry of the first (KAFKA-15591).
     */
    static void create(Admin admin, NewTopic... topics) throws Exception {
        admin.createTopics(List.of(topics)).all().get();
        Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
        for (NewTopic topic : topics)
            for (int index = 0; index < topic.numPartitions(); index++) partitions.put(new TopicPartition(topic.name(), index), OffsetSpec.latest());
        for (long end = System.nanoTime() + LIMIT.toNanos(); ; Thread.sleep(20)) {
            try {
                admin.listOffsets(partitions).all().get();
                return;
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof RetriableException) || System.nanoTime() > end) throw failure;
            }
        }
    }
}
