import java.util.Properties;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** A member of the streams group `counts`. The argument is the bootstrap server. */
public class Counts {
  public static void main(String[] args) throws Exception {
    var properties = new Properties();
    properties.put("bootstrap.servers", args[0]);
    properties.put("application.id", "counts");
    properties.put("group.protocol", "streams");
    var builder = new StreamsBuilder();
    builder.<byte[], byte[]>stream("orders").foreach((key, value) -> {});
    properties.put("default.key.serde", "org.apache.kafka.common.serialization.Serdes$ByteArraySerde");
    properties.put("default.value.serde", "org.apache.kafka.common.serialization.Serdes$ByteArraySerde");
    new KafkaStreams(builder.build(), properties).start();
  }
}
