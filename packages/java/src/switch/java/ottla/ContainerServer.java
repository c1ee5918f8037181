package ottla;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Ottla's server of the Docker Engine API. It is not for use in tests.
 *
 * @param hasEngine whether an engine runs the containers that are not Ottla
 * @param process null for the server of {@code ottla run --containers}. It ends with its input, so with the JVM
 */
public record ContainerServer(URI dockerHost, boolean hasEngine, Process process) {
    private static final String IMAGE = "ottla.image";

    /** The variables name the user's engine. If that is the server of a surrounding run, no other one starts. */
    public static ContainerServer open(Map<String, String> engine) {
        try {
            String ofRun = System.getenv("OTTLA_CONTAINERS");
            ContainerServer running = ofRun == null ? null : of(ofRun, null);
            if (running == null || !running.dockerHost.toString().equals(engine.get("DOCKER_HOST"))) {
                return start(engine);
            }
            if (System.getProperty(IMAGE) != null) {
                log(Level.WARNING, IMAGE + " has no effect under `ottla run --containers`: use its --kafka-image");
            }
            return running;
        } catch (IOException | JsonParserException error) {
            throw new OttlaException("Ottla's server for containers did not start: " + error.getMessage(), error);
        }
    }

    private static ContainerServer start(Map<String, String> engine) throws IOException, JsonParserException {
        List<String> words = new ArrayList<>(Command.find());
        words.addAll(List.of("serve-containers", "--started-by=java"));
        Optional.ofNullable(System.getProperty(IMAGE)).ifPresent(image -> words.add("--kafka-image=" + image));
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().keySet().retainAll(BrokerProcess.variables().keySet());
        builder.environment().putAll(engine);
        Process process = builder.start();
        String ready = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (ready == null) {
            throw new IOException(
                    process.errorReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining("\n")));
        }
        Thread reader = new Thread(
                () -> process.errorReader(StandardCharsets.UTF_8).lines().forEach(line -> log(Level.INFO, line)),
                "ottla-containers");
        reader.setDaemon(true);
        reader.start();
        return of(ready, process);
    }

    private static ContainerServer of(String readyEvent, Process process) throws JsonParserException {
        JsonObject event = JsonParser.object().from(readyEvent);
        return new ContainerServer(URI.create(event.getString("dockerHost")), event.getBoolean("hasEngine"), process);
    }

    private static void log(Level level, String line) {
        System.getLogger("ottla").log(level, line);
    }
}
