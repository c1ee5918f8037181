package ottla;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Requests to the control API, for the broker of the process or, with an id, for a fork. */
record Control(String url, String fork) {
    JsonObject overview() {
        return send("", null);
    }

    JsonObject call(String operation) {
        return call(operation, Json.EMPTY);
    }

    JsonObject call(String operation, Json parameters) {
        return send(operation, JsonWriter.string(parameters.properties()).getBytes(StandardCharsets.UTF_8));
    }

    Control of(JsonObject forked) {
        return new Control(url, forked.getString("broker"));
    }

    /** Not with java.net.http, which takes longer to load than the broker to start. */
    private JsonObject send(String operation, byte[] body) {
        try {
            URI address = URI.create(url + "/" + operation + (fork == null ? "" : "?broker=" + fork));
            HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
            connection.setRequestProperty("Connection", "close");
            if (body != null) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                // Otherwise a failed request is sent a second time.
                connection.setFixedLengthStreamingMode(body.length);
                try (OutputStream output = connection.getOutputStream()) {
                    output.write(body);
                }
            }
            boolean isDone = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            JsonObject answer;
            try (InputStream input = isDone ? connection.getInputStream() : connection.getErrorStream()) {
                answer = JsonParser.object().from(new String(input.readAllBytes(), StandardCharsets.UTF_8));
            }
            if (isDone) {
                return answer;
            }
            String code = answer.getString("code");
            if ("timeout".equals(code) || "tooManyRecords".equals(code)) {
                throw new AssertionError(answer.getString("error"));
            }
            throw new OttlaException(answer.getString("error"), code);
        } catch (IOException | JsonParserException error) {
            throw new OttlaException("the broker does not answer; it may have stopped", error);
        }
    }
}
