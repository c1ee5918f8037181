import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The calls that differ in the admin client of 2.8, or that it lacks. */
final class ByVersion {
    static TopicDescription describe(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).all().get().get(topic);
    }

    static String topicId(TopicDescription topic) {
        throw new UnsupportedOperationException("kafka-clients has topic ids since 3.1");
    }

    static Collection<String> groups(Admin admin) throws Exception {
        return admin.listConsumerGroups().all().get().stream().map(group -> group.groupId()).toList();
    }

    static String state(ConsumerGroupDescription group) {
        return group.state().toString();
    }

    static OffsetSpec maxTimestamp() {
        throw new UnsupportedOperationException("kafka-clients has OffsetSpec.maxTimestamp since 3.0");
    }

    static Object activeProducers(Admin admin, TopicPartition partition) {
        throw new UnsupportedOperationException("kafka-clients has describeProducers since 3.0");
    }

    static Object quorum(Admin admin) {
        throw new UnsupportedOperationException("kafka-clients has describeMetadataQuorum since 3.3");
    }

    static ConfigResource clientMetrics(String subscription) {
        throw new UnsupportedOperationException("kafka-clients has client metrics since 3.7");
    }

    static Collection<String> clientMetricsSubscriptions(Admin admin) {
        throw new UnsupportedOperationException("kafka-clients has client metrics since 3.7");
    }

    static void subscribe(Consumer<?, ?> consumer, String pattern, ConsumerRebalanceListener listener) {
        throw new UnsupportedOperationException("kafka-clients has SubscriptionPattern since 4.0");
    }

    private ByVersion() {}
}
