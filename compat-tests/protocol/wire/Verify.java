import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;

/**
 * Decodes and encodes Ottla's messages with Kafka's generated classes. Arguments: input file, output file.
 *
 * Each line of the input has a message name, a version, the bytes that Ottla encoded, in base64, and the same value as JSON. Kafka must
 * encode both the decoded bytes and the JSON to the same bytes. The output has a line for each: "ok" and the decoded bytes as Kafka's
 * JSON, or "bad" and the reason.
 */
public class Verify {
    private static final List<String> CLASS_NAMES = List.of(
        "org.apache.kafka.common.message.%sData", "org.apache.kafka.common.message.%s",
        "org.apache.kafka.common.metadata.%s", "org.apache.kafka.coordinator.group.generated.%s",
        "org.apache.kafka.coordinator.transaction.generated.%s", "org.apache.kafka.coordinator.share.generated.%s",
        "org.apache.kafka.raft.generated.%s", "org.apache.kafka.server.log.remote.metadata.storage.generated.%s");
    private static final Map<String, Api> APIS = new HashMap<>();

    private record Api(Constructor<?> decoder, Method fromJson, Method toJson) {
        static Api of(String name) {
            for (String pattern : CLASS_NAMES) {
                String className = String.format(pattern, name);
                try {
                    Class<?> type = Class.forName(className);
                    Class<?> converter = Class.forName(className + "JsonConverter");
                    return new Api(type.getConstructor(Readable.class, short.class),
                        converter.getMethod("read", JsonNode.class, short.class),
                        converter.getMethod("write", type, short.class, boolean.class));
                } catch (ReflectiveOperationException e) {
                    // Try the next package.
                }
            }
            throw new IllegalArgumentException("Kafka has no class for " + name);
        }
    }

    private static byte[] encode(Message message, short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer buffer = ByteBuffer.allocate(message.size(cache, version));
        message.write(new ByteBufferAccessor(buffer), cache, version);
        return buffer.array();
    }

    private static String verify(ObjectMapper mapper, String[] parts) throws Exception {
        Api api = APIS.computeIfAbsent(parts[0], Api::of);
        short version = Short.parseShort(parts[1]);
        byte[] expected = Base64.getDecoder().decode(parts[2]);
        ByteBuffer buffer = ByteBuffer.wrap(expected);
        Message decoded = (Message) api.decoder.newInstance(new ByteBufferAccessor(buffer), version);
        if (buffer.hasRemaining()) return "bad\tKafka does not read the last " + buffer.remaining() + " bytes";
        if (!Arrays.equals(encode(decoded, version), expected)) return "bad\tKafka encodes the decoded bytes differently";
        Message read = (Message) api.fromJson.invoke(null, mapper.readTree(parts[3]), version);
        if (!Arrays.equals(encode(read, version), expected)) return "bad\tKafka encodes the JSON value differently";
        return "ok\t" + api.toJson.invoke(null, decoded, version, false);
    }

    public static void main(String[] args) throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        try (BufferedReader in = Files.newBufferedReader(Path.of(args[0]));
             BufferedWriter out = Files.newBufferedWriter(Path.of(args[1]))) {
            for (String line; (line = in.readLine()) != null; ) {
                String result;
                try {
                    result = verify(mapper, line.split("\t", 4));
                } catch (InvocationTargetException e) {
                    result = "bad\t" + e.getCause();
                } catch (Exception e) {
                    result = "bad\t" + e;
                }
                out.write(result.replace('\n', ' '));
                out.newLine();
            }
        }
    }
}
