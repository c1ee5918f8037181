package ottla;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The input and the output of a broker.
 *
 * @param socket the connection to a shared process; null for a process of its own
 */
record Channel(BufferedReader output, Socket socket, Process owner) {
    /** Names the JAAS file of a broker. */
    static final String JAVA_OPTIONS = "KAFKA_OPTS";
    /** A process that does not react in this time is killed. Only tests change it. */
    static volatile int stopSeconds = 30;

    static Channel ofOwn(Process child) {
        return new Channel(child.inputReader(StandardCharsets.UTF_8), null, child);
    }

    static Process launch(List<String> command, List<String> flags, Map<String, String> variables) throws IOException {
        List<String> words = new ArrayList<>(command);
        words.add("start");
        words.addAll(flags);
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().keySet().retainAll(variables.keySet());
        Optional.ofNullable(variables.get(JAVA_OPTIONS)).ifPresent(own -> builder.environment().put(JAVA_OPTIONS, own));
        return builder.start();
    }

    /** Waits until the broker has ended. The reader ends with the output. */
    void stop(Thread reader) {
        try {
            if (socket == null) {
                stopOwn();
            } else {
                stopShared(reader);
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    /** For a process that has not reacted in time. */
    void kill() {
        owner.destroyForcibly().onExit().join();
        System.getLogger("ottla").log(System.Logger.Level.WARNING,
                "the process has not reacted for " + stopSeconds + " s, and was killed with all its brokers");
    }

    private void stopOwn() throws InterruptedException {
        try {
            owner.getOutputStream().close();
            if (!owner.waitFor(stopSeconds, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (IOException error) {
            owner.destroyForcibly();
        } catch (InterruptedException interruption) {
            owner.destroyForcibly();
            throw interruption;
        }
    }

    private void stopShared(Thread reader) throws InterruptedException {
        try {
            socket.shutdownOutput();
        } catch (IOException error) {
            // The broker has ended, or another thread is stopping it.
        }
        // An interrupted start must wait too: the broker may still open its ports and write its keys.
        boolean wasInterrupted = Thread.interrupted();
        reader.join(TimeUnit.SECONDS.toMillis(stopSeconds));
        if (reader.isAlive()) {
            kill();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
