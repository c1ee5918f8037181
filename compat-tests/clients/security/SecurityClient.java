import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/**
 * Connects once with each config in a file, and prints a line with `result ok` or the class of the error for each. If an entry has a
 * password, it is set for SCRAM.
 */
public class SecurityClient {
    public static void main(String[] args) throws Exception {
        for (JsonNode each : new ObjectMapper().readTree(new File(args[0]))) {
            Properties config = new Properties();
            each.get("config").fields().forEachRemaining(field -> config.put(field.getKey(), field.getValue().asText()));
            config.put("default.api.timeout.ms", "15000");
            config.put("request.timeout.ms", "10000");
            String result = "ok";
            try (Admin admin = Admin.create(config)) {
                if (each.has("password")) {
                    for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512))
                        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            each.get("user").asText(), new ScramCredentialInfo(mechanism, 4096), each.get("password").asText()))).all().get();
                } else {
                    admin.listTopics().names().get();
                }
            } catch (ExecutionException error) {
                result = error.getCause().getClass().getSimpleName();
            } catch (Exception error) {
                result = error.getClass().getSimpleName();
            }
            System.out.println("result " + result);
        }
    }
}
