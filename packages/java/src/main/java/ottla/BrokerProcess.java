package ottla;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code ottla start} with a control API. It ends with its input, so also when the JVM is killed. */
final class BrokerProcess {
    private static final int START_SECONDS = 120;
    private static final int KEPT_LINES = 200;
    private static final List<String> FIXED_FLAGS = List.of(
            "--control=127.0.0.1:0", "--stop-with-stdin", "--log-format=text", "--started-by=java", "--ready-event");
    /** A shared process gives up a stop that takes too long, and goes on with its other brokers. */
    private static final Pattern NOT_STOPPED = Pattern.compile("(?m)^ottla: (the broker has not stopped .*)");
    /** Variables of the application under test, which the broker would read as its own settings. */
    private static final Pattern SETTINGS =
            Pattern.compile("(KAFKA_|OTTLA_(?!CACHE_DIR$)|SCHEMA_REGISTRY_).*|CLUSTER_ID|NODE_OPTIONS");

    /** Null for a broker that another process has started. */
    private final Channel channel;
    private final Thread reader = new Thread(this::read, "ottla-output");
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /** The folder of --secure; null without it. */
    private final Path keys;
    private final Deque<String> lines = new ArrayDeque<>();
    private final CountDownLatch settled = new CountDownLatch(1);
    private volatile String controlUrl;
    private volatile String executable;
    /** Null until the broker is ready. */
    private volatile JsonObject ready;
    private volatile boolean isStopped;
    private volatile boolean isKilled;

    private BrokerProcess(Channel channel, Path keys) {
        this.keys = keys;
        this.channel = channel;
    }

    /** Stands for the process of a broker that is already running. Stopping it only ends the use of the broker. */
    static BrokerProcess attached(String url, Path keys) {
        BrokerProcess process = new BrokerProcess(null, keys);
        process.controlUrl = (url.contains("://") ? url : "http://" + url).replaceFirst("/$", "");
        return process;
    }

    /** The variables of this JVM, without the settings of its application. */
    static Map<String, String> variables() {
        Map<String, String> variables = new ProcessBuilder().environment();
        variables.keySet().removeIf(SETTINGS.asMatchPredicate());
        return variables;
    }

    static BrokerProcess start(List<String> flags, boolean isSecure, Map<String, String> added) {
        Path keys = null;
        BrokerProcess process = null;
        try {
            List<String> command = Command.find();
            List<String> words = new ArrayList<>(FIXED_FLAGS);
            words.addAll(flags);
            if (isSecure) {
                keys = Files.createTempDirectory("ottla-");
                words.add("--secure=" + keys);
            }
            Map<String, String> variables = variables();
            variables.putAll(added);
            boolean mayShare = flags.stream().noneMatch(flag -> flag.startsWith("--compose"));
            Channel shared = mayShare ? SharedProcess.request(command, words, variables) : null;
            process = shared == null ? null : new BrokerProcess(shared, keys);
            // A broker that ends before it is ready needs a process of its own, which also reports a failure.
            if (process == null || process.follow() && process.ready == null) {
                process = new BrokerProcess(Channel.ofOwn(Channel.launch(command, words, variables)), keys);
                process.follow();
            }
            if (process.ready != null) {
                process.executable = command.get(command.size() - 1);
                return process;
            }
        } catch (IOException error) {
            delete(keys);
            throw new OttlaException("Ottla did not start: " + error.getMessage(), error);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        if (process != null) {
            process.stop();
        }
        delete(keys);
        String reason = Thread.currentThread().isInterrupted() ? " the thread was interrupted" : "";
        throw new OttlaException("Ottla did not start:" + reason + "\n" + (process == null ? "" : process.output()));
    }

    /** Returns whether the broker has become ready or has ended in time. */
    private boolean follow() throws InterruptedException {
        reader.setDaemon(true);
        reader.start();
        return settled.await(START_SECONDS, TimeUnit.SECONDS);
    }

    /** Names the executable, or the address of a broker that another process has started. */
    String origin() {
        return executable == null ? controlUrl : executable;
    }

    String controlUrl() {
        return controlUrl;
    }

    /** The settings for clients that --secure has written to this file. */
    Map<String, String> securityProperties(String name) {
        Properties properties = new Properties();
        // A contents file can ask for --secure too.
        Path folder = ready != null && ready.has("secureFolder") ? Path.of(ready.getString("secureFolder")) : keys;
        if (folder != null) {
            try (Reader file = Files.newBufferedReader(folder.resolve(name))) {
                properties.load(file);
            } catch (IOException error) {
                throw new OttlaException("cannot read the settings for clients; the broker may have stopped", error);
            }
        }
        String tokenUrl = properties.getProperty("sasl.oauthbearer.token.endpoint.url");
        if (tokenUrl != null) {
            // Kafka's client asks only the token endpoints that this system property lists.
            System.getProperties().merge(ALLOWED_URLS, tokenUrl, (known, url) -> known + "," + url);
        }
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    boolean isRunning() {
        return !isStopped && (channel == null || reader.isAlive()) && !isKilled;
    }

    boolean isStopped() {
        return isStopped;
    }

    synchronized String output() {
        return String.join("\n", lines);
    }

    /** Waits until the broker has ended. */
    void stop() {
        isStopped = true;
        if (channel != null) {
            channel.stop(reader);
            delete(keys);
        }
    }

    void kill() {
        isKilled = true;
        if (channel != null) {
            channel.kill();
        }
    }

    /** Throws if the broker may still be running after {@link #stop}. */
    void checkStopped() {
        Matcher notStopped = NOT_STOPPED.matcher(output());
        if (notStopped.find()) {
            throw new OttlaException(notStopped.group(1));
        }
    }

    /** The folder can be null, and has only files. */
    private static void delete(Path folder) {
        File[] files = folder == null ? null : folder.toFile().listFiles();
        if (files != null) {
            Stream.concat(Stream.of(files), Stream.of(folder.toFile())).forEach(File::delete);
        }
    }

    synchronized void keep(String line) {
        lines.add(line);
        if (lines.size() > KEPT_LINES) {
            lines.remove();
        }
    }

    private void read() {
        try (BufferedReader output = channel.output()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith("{\"event\":\"ready\"")) {
                    JsonObject event = JsonParser.object().from(line);
                    controlUrl = event.getString("controlUrl");
                    ready = event;
                    settled.countDown();
                } else {
                    keep(line);
                }
            }
        } catch (IOException | JsonParserException error) {
            keep(error.toString());
        } finally {
            settled.countDown();
        }
    }
}
