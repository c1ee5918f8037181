package ottla;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code ottla start --on-request}. A connection to it is the input and the output of one broker. It ends after its
 * standard input and its last broker.
 */
record SharedProcess(Process child, int port, String token) {
    private static final Pattern READY = Pattern.compile("Ottla takes requests on port (\\d+) with the token (\\w+)");
    /** At its exit, HotSpot waits up to 300 ms for threads in native code, such as the one that waits for a child. */
    private static final int EXIT_MS = 300;
    /** Each is closed when its broker has ended. */
    private static final List<Socket> CONNECTIONS = new ArrayList<>();

    /** The process for the next start. */
    private static SharedProcess kept;

    /** Returns null if no shared process takes the request. */
    static synchronized Channel request(List<String> command, List<String> flags, Map<String, String> variables)
            throws IOException, InterruptedException {
        List<String> pairs = new ArrayList<>();
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            pairs.add(variable.getKey() + "=" + variable.getValue());
        }
        // Without a folder, because a JVM cannot change its working directory.
        String request = Values.text(Map.of("flags", flags, "variables", pairs));
        if (kept != null) {
            Channel channel = kept.open(request);
            if (channel != null) {
                return channel;
            }
            kept.child.getOutputStream().close();
            kept = null;
        }
        kept = start(Channel.launch(command, List.of("--on-request"), variables));
        if (kept == null) {
            return null;
        }
        kept.endBeforeJvm();
        return kept.open(request);
    }

    private void endBeforeJvm() {
        Thread hook = new Thread(this::endIfIdle, "ottla-exit");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            // The hook keeps the classes of the test run in memory.
            child.onExit().thenRun(() -> Runtime.getRuntime().removeShutdownHook(hook));
        } catch (IllegalStateException error) {
            // Another hook has asked for this broker.
        }
    }

    /** Other hooks, such as Spring's, may still need their brokers. */
    private void endIfIdle() {
        synchronized (SharedProcess.class) {
            if (kept != this || !CONNECTIONS.stream().allMatch(Socket::isClosed)) {
                return;
            }
            kept = null;
        }
        try {
            child.getOutputStream().close();
            child.waitFor(EXIT_MS, TimeUnit.MILLISECONDS);
        } catch (IOException | InterruptedException error) {
            // The process also ends after the JVM.
        }
    }

    private static SharedProcess start(Process child) throws InterruptedException {
        FutureTask<SharedProcess> reading = new FutureTask<>(() -> readAddress(child));
        Thread reader = new Thread(reading, "ottla-output");
        reader.setDaemon(true);
        reader.start();
        SharedProcess started = null;
        try {
            started = reading.get(Channel.stopSeconds, TimeUnit.SECONDS);
            return started;
        } catch (ExecutionException | TimeoutException error) {
            return null;
        } finally {
            if (started == null) {
                child.destroyForcibly();
            }
        }
    }

    private static SharedProcess readAddress(Process child) throws IOException {
        try (BufferedReader output = child.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                Matcher ready = READY.matcher(line);
                if (ready.lookingAt()) {
                    return new SharedProcess(child, Integer.parseInt(ready.group(1)), ready.group(2));
                }
            }
            return null;
        }
    }

    /** Returns null if the process has ended, hangs or refuses the request. */
    private Channel open(String request) throws IOException {
        // Another program can have the port of a process that has ended.
        if (!child.isAlive()) {
            return null;
        }
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            int limitMs = Channel.stopSeconds * 1000;
            socket.connect(new InetSocketAddress("127.0.0.1", port), limitMs);
            socket.setSoTimeout(limitMs);
            socket.getOutputStream().write((token + request + "\n").getBytes(StandardCharsets.UTF_8));
            var output = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            if ("accepted".equals(output.readLine())) {
                socket.setSoTimeout(0);
                CONNECTIONS.removeIf(Socket::isClosed);
                CONNECTIONS.add(socket);
                return new Channel(output, socket, child);
            }
        } catch (IOException error) {
            if (error instanceof SocketTimeoutException) {
                child.destroyForcibly();
            }
        }
        socket.close();
        return null;
    }
}
