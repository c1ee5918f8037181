package ottla;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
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

/** {@code ottla start} with a control API. It ends with its standard input, so also when the JVM is killed. */
final class BrokerProcess {
    private static final int START_SECONDS = 120;
    private static final int STOP_SECONDS = 30;
    private static final int KEPT_LINES = 200;
    private static final Pattern CONTROL = Pattern.compile("Control API: (http://[^/]+)");
    /** Variables of the application under test, which the broker would read as its own settings. */
    private static final Pattern SETTINGS =
            Pattern.compile("(KAFKA_|OTTLA_(?!CACHE_DIR$)|SCHEMA_REGISTRY_).*|CLUSTER_ID|NODE_OPTIONS");

    private final Process child;
    /** The folder of --secure; null without it. */
    private final Path keys;
    private final Deque<String> lines = new ArrayDeque<>();
    private final CountDownLatch settled = new CountDownLatch(1);
    private volatile String controlUrl;
    private volatile boolean isReady;

    private BrokerProcess(Process child, Path keys) {
        this.keys = keys;
        this.child = child;
    }

    static BrokerProcess start(List<String> flags, boolean isSecure) {
        BrokerProcess process;
        try {
            List<String> words = new ArrayList<>(Command.find());
            words.addAll(List.of("start", "--control=127.0.0.1:0", "--stop-with-stdin", "--log-format=text"));
            words.addAll(flags);
            Path keys = isSecure ? Files.createTempDirectory("ottla-") : null;
            if (isSecure) {
                words.add("--secure=" + keys);
            }
            ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
            builder.environment().keySet().removeIf(SETTINGS.asMatchPredicate());
            process = new BrokerProcess(builder.start(), keys);
        } catch (IOException error) {
            throw new OttlaException("Ottla did not start: " + error.getMessage(), error);
        }
        Thread reader = new Thread(process::read, "ottla-output");
        reader.setDaemon(true);
        reader.start();
        try {
            if (process.settled.await(START_SECONDS, TimeUnit.SECONDS) && process.isReady) {
                return process;
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        process.stop();
        throw new OttlaException("Ottla did not start:\n" + process.output());
    }

    String controlUrl() {
        return controlUrl;
    }

    /** The settings for clients that --secure has written. */
    Map<String, String> securityProperties() {
        Properties properties = new Properties();
        if (keys != null) {
            try (Reader file = Files.newBufferedReader(keys.resolve("client.properties"))) {
                properties.load(file);
            } catch (IOException error) {
                throw new OttlaException("cannot read the settings for clients; the broker may have stopped", error);
            }
        }
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    boolean isRunning() {
        return child.isAlive();
    }

    synchronized String output() {
        return String.join("\n", lines);
    }

    /** Waits until the process has ended. */
    void stop() {
        try {
            child.getOutputStream().close();
            if (!child.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                child.destroyForcibly().waitFor();
            }
        } catch (IOException error) {
            child.destroyForcibly();
        } catch (InterruptedException interruption) {
            child.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        File[] files = keys == null ? null : keys.toFile().listFiles();
        if (files != null) {
            Stream.concat(Stream.of(files), Stream.of(keys.toFile())).forEach(File::delete);
        }
    }

    private synchronized void keep(String line) {
        lines.add(line);
        if (lines.size() > KEPT_LINES) {
            lines.remove();
        }
    }

    private void read() {
        try (BufferedReader output = child.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                keep(line);
                Matcher control = CONTROL.matcher(line);
                if (control.lookingAt()) {
                    controlUrl = control.group(1);
                } else if (line.startsWith("Ottla is ready")) {
                    isReady = true;
                    settled.countDown();
                }
            }
        } catch (IOException error) {
            keep(error.toString());
        } finally {
            settled.countDown();
        }
    }
}
