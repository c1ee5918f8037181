package ottla;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Requests to the control API, for the broker of the process or, with an id, for a fork.
 *
 * @param token null for an API without one
 * @param isRunning after the end of the broker, another one can have its port
 * @param answerMs how long the process may take for an answer, in addition to the timeout of a wait
 * @param warnings all that the responses of the process have carried
 */
record Control(
        String url,
        String token,
        BooleanSupplier isRunning,
        String fork,
        int answerMs,
        List<String> warnings,
        AtomicReference<Gate> gate) {
    private static final int ANSWER_MS = 120_000;

    /** Runs each call of one broker, so that its extension can act before and after it. */
    interface Gate {
        JsonObject pass(String operation, Supplier<JsonObject> call);
    }

    Control(String url, String token, BooleanSupplier isRunning, String fork, int answerMs, List<String> warnings) {
        this(url, token, isRunning, fork, answerMs, warnings, new AtomicReference<>((operation, call) -> call.get()));
    }

    Control(BrokerProcess process) {
        this(process, null);
    }

    Control(BrokerProcess process, String token) {
        this(process.controlUrl(), token, process::isRunning, null, ANSWER_MS, new CopyOnWriteArrayList<>());
    }

    JsonObject overview() {
        return send("", null, answerMs);
    }

    /** Tells the broker which test runs now, for the findings of {@code ottla run}. */
    void nameTest(String test) {
        if (System.getenv("RUN_BY_OTTLA") != null) {
            send("", null, answerMs, URLEncoder.encode(test, StandardCharsets.UTF_8).replace("+", "%20"));
        }
    }

    /** Whether the process leaves a request that needs no work without a response. */
    boolean isFrozen() {
        try {
            send("", null, Channel.stopSeconds * 1000);
            return false;
        } catch (OttlaException error) {
            return error.getCause() instanceof SocketTimeoutException;
        }
    }

    JsonObject call(String operation) {
        return call(operation, Json.EMPTY);
    }

    JsonObject call(String operation, Json parameters) {
        return call(operation, parameters, parameters);
    }

    /** The durations of {@code wait} say how long the response can take. */
    JsonObject call(String operation, Json parameters, Json wait) {
        double waitMs = Stream.of("timeout", "during")
                .mapToDouble(name -> wait.properties().get(name) instanceof Number ms ? ms.doubleValue() : 0)
                .sum();
        String body = Values.text(new Values(other -> null).tree(parameters.properties(), operation));
        // The cast ends at the largest int.
        int limitMs = (int) (answerMs + Math.max(waitMs, 0));
        return gate.get().pass(operation, () -> send(operation, body.getBytes(StandardCharsets.UTF_8), limitMs));
    }

    Control of(JsonObject forked) {
        return new Control(url, token, isRunning, forked.getString("broker"), answerMs, warnings);
    }

    /** A socket ignores interruptions, so a wait that {@code @Timeout} has ended would continue in the next test. */
    private static int statusOf(String operation, HttpURLConnection connection) throws IOException {
        // The code under test may have left the flag set.
        if (!operation.contains("wait") || Thread.currentThread().isInterrupted()) {
            return connection.getResponseCode();
        }
        FutureTask<Integer> status = new FutureTask<>(connection::getResponseCode);
        Thread reader = new Thread(status, "ottla-wait");
        reader.setDaemon(true);
        reader.start();
        try {
            return status.get();
        } catch (ExecutionException error) {
            throw error.getCause() instanceof IOException cause ? cause : new IOException(error);
        } catch (InterruptedException interruption) {
            connection.disconnect();
            Thread.currentThread().interrupt();
            throw new OttlaException("the thread was interrupted during /" + operation, interruption);
        }
    }

    private JsonObject send(String operation, byte[] body, int limitMs) {
        return send(operation, body, limitMs, null);
    }

    /** Not with java.net.http, which takes longer to load than the broker to start. */
    private JsonObject send(String operation, byte[] body, int limitMs, String test) {
        try {
            if (!isRunning.getAsBoolean()) {
                throw new IOException("the broker has ended");
            }
            URI address = URI.create(url + "/" + operation + (fork == null ? "" : "?broker=" + fork));
            HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(answerMs);
            connection.setReadTimeout(limitMs);
            connection.setRequestProperty("Connection", "close");
            if (test != null) {
                connection.setRequestProperty("Ottla-Test", test);
            }
            if (token != null) {
                connection.setRequestProperty("Authorization", "Bearer " + token);
            }
            if (body != null) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                // Otherwise a failed request is sent a second time.
                connection.setFixedLengthStreamingMode(body.length);
                try (OutputStream output = connection.getOutputStream()) {
                    output.write(body);
                }
            }
            boolean isDone = statusOf(operation, connection) == HttpURLConnection.HTTP_OK;
            JsonObject answer;
            try (InputStream input = isDone ? connection.getInputStream() : connection.getErrorStream()) {
                answer = JsonParser.object().from(new String(input.readAllBytes(), StandardCharsets.UTF_8));
            }
            if (answer.has("warnings")) {
                for (String warning : Json.texts(answer, "warnings")) {
                    warnings.add(warning);
                    System.getLogger("ottla").log(System.Logger.Level.WARNING, warning);
                }
            }
            if (isDone) {
                return answer;
            }
            String code = answer.getString("code");
            if ("timeout".equals(code) || "tooManyRecords".equals(code)) {
                throw new AssertionError(answer.getString("error"));
            }
            throw new OttlaException(answer.getString("error"), code);
        } catch (SocketTimeoutException error) {
            throw new OttlaException(
                    "the broker has not answered /" + operation + " in " + limitMs + " ms; it may be paused", error);
        } catch (IOException | JsonParserException error) {
            throw new OttlaException("the broker does not answer; it may have stopped", error);
        }
    }
}
