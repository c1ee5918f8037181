import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Parses config values with Kafka's definitions. Each line of stdin is a value, such as ["topic", "retention.ms", "abc"]. Prints a line
 * for each: the parsed value as text, as in DescribeConfigs, or null if Kafka refuses it.
 */
public class Values {
  public static void main(String[] args) throws Exception {
    Map<String, ConfigDef> kinds = Map.of(
        "broker", AbstractKafkaConfig.CONFIG_DEF, "topic", LogConfig.configDefCopy(), "group", GroupConfig.CONFIG_DEF);
    ObjectMapper json = new ObjectMapper();
    PrintStream out = new PrintStream(System.out, false, "UTF-8");
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      JsonNode value = json.readTree(line);
      ConfigDef.ConfigKey key = kinds.get(value.get(0).asText()).configKeys().get(value.get(1).asText());
      out.println(json.writeValueAsString(key == null ? "no such config" : parse(key, value.get(2).asText())));
    }
    out.flush();
  }

  static String parse(ConfigDef.ConfigKey key, String text) {
    try {
      Object parsed = ConfigDef.parseType(key.name, text, key.type);
      if (key.validator != null) key.validator.ensureValid(key.name, parsed);
      return parsed == null ? "nothing" : ConfigDef.convertToString(parsed, key.type);
    } catch (Exception refused) {
      return null;
    }
  }
}
