import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Arguments: bootstrap servers, and one actor each, as main.ts describes them. */
public class ExplainedClients {
    public static void main(String[] args) {
        for (String actor : List.of(args).subList(1, args.length)) {
            String[] parts = actor.split(",", -1);
            new Thread(() -> act(args[0], parts[0], parts[1], parts[2], parts[3], parts[4])).start();
        }
    }

    static void act(String servers, String role, String user, String password, String topic, String option) {
        String login = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";";
        Map<String, Object> configs = new HashMap<>(Map.of(
                "bootstrap.servers", servers,
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", login.formatted(user, password)));
        if (role.equals("consume")) {
            configs.put("group.id", user);
            if (!option.equals("latest")) configs.put("auto.offset.reset", "earliest");
            if (option.equals("committed")) configs.put("isolation.level", "read_committed");
            if (option.equals("session")) configs.put("session.timeout.ms", 4000);
            if (option.equals("consumer")) configs.put("group.protocol", "consumer");
            var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            consumer.subscribe(List.of(topic));
            while (true) consumer.poll(Duration.ofSeconds(1));
        }
        boolean isTransactional = option.equals("transaction");
        if (isTransactional) configs.put("transactional.id", user);
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            if (isTransactional) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            producer.send(new ProducerRecord<>(topic, new byte[option.equals("large") ? 5000 : 5]));
            if (isTransactional) producer.commitTransaction();
        }
    }
}
