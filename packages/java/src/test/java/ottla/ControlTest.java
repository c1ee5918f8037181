package ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControlTest {
    @Test
    void aCallFailsIfTheProcessDoesNotAnswer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String url = "http://127.0.0.1:" + silent.getLocalPort();
            Control control = new Control(url, null, () -> true, null, 100, List.of());
            Json wait = Json.EMPTY.with(Wait.timeout(Duration.ofMillis(20)));
            OttlaException failure = assertThrows(OttlaException.class, () -> control.call("waitForTopic", wait));
            assertEquals("the broker has not answered /waitForTopic in 120 ms; it may be paused", failure.getMessage());
        }
    }
}
