import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import ottla.Fault;
import ottla.FaultRule;
import ottla.Ottla;
import ottla.ReceivedRecord;
import ottla.Wait;

/** Faults and a moved clock, with Ottla's jars and kafka-clients on the class path: java -cp 'libs/*' Scenario.java */
public class Scenario {
    static String read(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        while (values.size() < count)
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
        return String.join(", ", values);
    }

    public static void main(String[] args) throws Exception {
        try (Ottla broker = Ottla.start()) {
            run(broker);
        }
    }

    static void run(Ottla broker) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", broker.bootstrapServers());

        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            Fault moved = broker.addFault(FaultRule.on("Produce").error("NOT_LEADER_OR_FOLLOWER").times(2));
            producer.send(new ProducerRecord<>("orders", "coffee")).get();
            moved.await(Wait.count(2));
            System.out.println("coffee was sent again after 2 errors");

            Fault lost = broker.addFault(FaultRule.on("Produce").closeAfter().times(1));
            producer.send(new ProducerRecord<>("orders", "tea")).get();
            lost.await();
            System.out.println("tea was sent again after its answer was lost");
        }
        List<String> written = broker.records("orders").stream().map(ReceivedRecord::value).toList();
        System.out.println("written: " + String.join(", ", written));

        Map<String, Object> member = Map.of(
                "bootstrap.servers", broker.bootstrapServers(), "group.id", "kitchen", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            System.out.println("read: " + read(consumer, 2));

            List<Ottla.Member> before = broker.waitForGroup("kitchen");
            broker.advanceClock(Duration.ofDays(8)); // retention.ms is 7 days
            List<Ottla.Member> after = broker.waitForGroup("kitchen");
            if (!after.equals(before)) throw new AssertionError(after);
            System.out.println("the consumer is still a member after 8 days");
            System.out.println("records left: " + broker.records("orders").size());

            broker.produce("orders", "cake");
            System.out.println("read: " + read(consumer, 1));
        }

        broker.reset();
        try (Admin admin = Admin.create(client)) {
            System.out.println("topics after the reset: " + admin.listTopics().names().get().size());
        }
    }
}
