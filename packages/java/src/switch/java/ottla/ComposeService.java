package ottla;

import com.grack.nanojson.JsonObject;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the broker of a container as the only service of a file for {@code --compose}. It is not for use in tests. */
public final class ComposeService implements AutoCloseable {
    /** The end of a command. */
    public record Result(int status, String output, String errors) {}

    private static final List<Ottla> RUNNING = new CopyOnWriteArrayList<>();

    private final String image;
    private final Path folder = Files.createTempDirectory("ottla-");
    /** The ports and paths on the host, by those in the container. */
    private final Map<Integer, Integer> ports = new HashMap<>();
    private final Map<String, String> mounts = new ConcurrentHashMap<>();
    /** Hold the published ports until the start. */
    private final List<ServerSocket> reserved = new ArrayList<>();
    private final List<Integer> openPorts = new CopyOnWriteArrayList<>();
    /** The open ports that advertise another one, where a command could find a broker of the host. */
    private final List<Integer> misleadingPorts = new CopyOnWriteArrayList<>();
    private String listeners = "";
    private volatile BrokerProcess process;
    private Ottla ottla;

    public ComposeService(String image) throws IOException {
        this.image = image;
        folder.toFile().deleteOnExit();
    }

    public static List<Ottla> running() {
        return List.copyOf(RUNNING);
    }

    /** The release that {@code --compose} gives an image. The address of ZooKeeper can be null. */
    public static String release(String image, String zooKeeper) throws IOException, InterruptedException {
        try (ComposeService service = new ComposeService(image)) {
            List<String> variables = new ArrayList<>(List.of("KAFKA_LISTENERS=PLAINTEXT://:9092"));
            Optional.ofNullable(zooKeeper).ifPresent(address -> variables.add("KAFKA_ZOOKEEPER_CONNECT=" + address));
            Result result = run(List.of("compose-override", service.writeFile(List.of(), variables)));
            Matcher release = Pattern.compile("OTTLA_AS: \"(.+)\"").matcher(result.output());
            if (!release.find()) {
                throw new OttlaException("Ottla finds no release for " + image + ": " + result.errors());
            }
            return release.group(1);
        }
    }

    /** Runs a command of Ottla without input. */
    public static Result run(List<String> words) throws IOException, InterruptedException {
        // Not a pipe, so that an interrupt ends the wait, and neither output blocks the other.
        try (ComposeService files = new ComposeService("")) {
            Path output = files.folder.resolve("output");
            Path errors = files.folder.resolve("errors");
            List<String> command = Stream.concat(Command.find().stream(), words.stream()).toList();
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().keySet().retainAll(BrokerProcess.variables().keySet());
            Process child = builder.redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
            try {
                child.getOutputStream().close();
                return new Result(child.waitFor(), text(output), text(errors));
            } finally {
                child.destroyForcibly();
            }
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /** A port of 0 on the host is a free one. A start script needs its number before the broker starts. */
    public void publish(int port, int onHost) throws IOException {
        if (onHost == 0) {
            reserved.add(new ServerSocket(0));
        }
        ports.put(port, onHost == 0 ? reserved.get(reserved.size() - 1).getLocalPort() : onHost);
    }

    public Optional<Integer> published(int port) {
        return Optional.ofNullable(ports.get(port));
    }

    public void mount(String path, String onHost) {
        mounts.put(path, onHost);
    }

    public void write(String path, byte[] content) throws IOException {
        Path file = Files.write(Files.createTempFile(folder, "", "-" + new File(path).getName()), content);
        file.toFile().deleteOnExit();
        mount(path, file.toString());
    }

    public Optional<String> hostPath(String path) {
        return mounts.keySet().stream().filter(mount -> (path + "/").startsWith(mount.replaceAll("/*$", "") + "/"))
                .max(String::compareTo)
                .map(mount -> Path.of(mounts.get(mount), path.substring(mount.length())).toString());
    }

    /** The address on the host for a port of a listener, which is one in the container or a published one. */
    public Optional<String> address(int port) {
        int onHost = ports.getOrDefault(port, port);
        if (ports.containsValue(onHost)) {
            return misleadingPorts.contains(onHost) ? innerAddress() : Optional.of("localhost:" + onHost);
        }
        return innerAddress().filter(any -> listeners.matches(".*:" + port + "\\b.*"));
    }

    /** That of the first listener that is not published, or else of the first one. Empty if all lead elsewhere. */
    public Optional<String> innerAddress() {
        return openPorts.stream().filter(port -> !misleadingPorts.contains(port))
                .min(Comparator.comparing(ports::containsValue)).map(port -> "localhost:" + port);
    }

    /** Each variable is {@code NAME=value}. */
    public void start(List<String> program, List<String> variables, Consumer<String> output) throws IOException {
        variables.stream().filter(each -> each.startsWith("KAFKA_LISTENERS=")).forEach(each -> listeners = each);
        List<String> flags =
                List.of("--compose=" + writeFile(program, variables), "--memory", "--no-metrics", "--no-console");
        releasePorts();
        process = BrokerProcess.start(flags, false, Map.of(), output.andThen(this::logWarning));
        read(process.readyEvent());
        ottla = new Ottla(process, new Control(process));
        RUNNING.add(ottla);
    }

    private void read(JsonObject ready) {
        for (Object each : ready.getArray("nodes").getArray(0)) {
            JsonObject listener = (JsonObject) each;
            openPorts.add(listener.getInt("port"));
            if (listener.has("advertised")) {
                misleadingPorts.add(listener.getInt("port"));
            }
        }
        JsonObject report = ready.getObject("compose");
        List<String> omissions = Json.texts(report, "omissions");
        Json.texts(report, "lines").forEach(line -> log(omissions.contains(line) ? Level.WARNING : Level.INFO, line));
    }

    private void logWarning(String line) {
        if (process == null && line.matches("(?i)\\S+ warn.*")) {
            log(Level.WARNING, line);
        }
    }

    private void log(Level level, String line) {
        System.getLogger("ottla").log(level, image + " is Ottla, by ottla-switch. " + line);
    }

    private String writeFile(List<String> program, List<String> variables) throws IOException {
        Map<String, Object> service = new HashMap<>(Map.of(
                "image", image,
                "environment", variables,
                "ports", ports.entrySet().stream().map(port -> port.getValue() + ":" + port.getKey()).toList(),
                "volumes", mounts.entrySet().stream()
                        .map(mount -> Map.of("type", "bind", "source", mount.getValue(), "target", mount.getKey()))
                        .toList()));
        if (!program.isEmpty()) {
            service.put("command", program);
        }
        Path file = folder.resolve("compose.json");
        file.toFile().deleteOnExit();
        String text = Values.text(Map.of("services", Map.of("kafka", service)));
        return Files.writeString(file, text.replace("$", "$$")).toString();
    }

    public boolean isRunning() {
        return process != null && process.isRunning();
    }

    private void releasePorts() throws IOException {
        for (ServerSocket socket : reserved) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        RUNNING.remove(ottla);
        try {
            releasePorts();
            if (ottla != null) {
                ottla.close();
            } else if (process != null) {
                process.stop();
            }
        } finally {
            BrokerProcess.delete(folder);
        }
    }
}
