import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Java's producer on a topic that checks plain JSON: {@code Validation BOOTSTRAP_SERVERS REGISTRY_URL}. */
public final class Validation {
    private static final String TOPIC = "java-checked";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static String servers;

    public static void main(String[] arguments) throws Exception {
        servers = arguments[0];
        String body = JSON.writeValueAsString(Map.of("schemaType", "JSON", "schema", "{\"required\":[\"id\"]}"));
        HttpRequest registration = HttpRequest.newBuilder(URI.create(arguments[1] + "/subjects/" + TOPIC + "-value/versions"))
                .header("content-type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)).build();
        HttpClient.newHttpClient().send(registration, HttpResponse.BodyHandlers.discarding());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            NewTopic topic = new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("ottla.schema.content.validation", "value"));
            admin.createTopics(List.of(topic)).all().get();
        }
        check("a bad record fails with its reason, and the producer goes on", "InvalidRecordException: .*'id'", () -> {
            try (var producer = producer(Map.of())) {
                producer.send(record("{\"id\":1}")).get();
                String failure = failureOf(producer.send(record("{}")));
                producer.send(record("{\"id\":2}")).get();
                return failure;
            }
        });
        check("a transaction with a bad record cannot commit", "aborted", () -> {
            try (var producer = producer(Map.of("transactional.id", TOPIC))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(record("{\"id\":3}")).get();
                producer.send(record("{}"));
                try {
                    producer.commitTransaction();
                    return "committed";
                } catch (KafkaException error) {
                    producer.abortTransaction();
                }
                producer.beginTransaction();
                producer.send(record("{\"id\":4}"));
                producer.commitTransaction();
                return "aborted";
            }
        });
        check("the topic has only the good and committed records", "\\[.*1}, [^,]*2}, [^,]*4}]", Validation::values);
    }

    private static ProducerRecord<String, String> record(String value) {
        return new ProducerRecord<>(TOPIC, value);
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> own) {
        Map<String, Object> configs = new HashMap<>(own);
        configs.put("bootstrap.servers", servers);
        return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    }

    private static String failureOf(Future<?> sent) throws InterruptedException {
        try {
            return "stored at " + sent.get();
        } catch (ExecutionException error) {
            return error.getCause().getClass().getSimpleName() + ": " + error.getCause().getMessage();
        }
    }

    private static String values() {
        Map<String, Object> configs =
                Map.of("bootstrap.servers", servers, "isolation.level", "read_committed", "auto.offset.reset", "earliest");
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            for (int polls = 0; polls < 100 && values.size() < 3; polls++) {
                consumer.poll(Duration.ofMillis(200)).forEach(each -> values.add(each.value()));
            }
        }
        return values.toString();
    }

    private static void check(String title, String pattern, Callable<String> work) throws Exception {
        String result = work.call();
        boolean isRight = result.matches(pattern);
        System.out.println(JSON.writeValueAsString(isRight ? Map.of("title", title) : Map.of("title", title, "error", result)));
    }
}
