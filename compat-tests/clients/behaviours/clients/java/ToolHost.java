import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Apache Kafka's command-line tools in one JVM. Each has separate threads, input, output, exit code and shutdown hooks.
 */
public final class ToolHost {
    /** Thrown when a tool calls System.exit. */
    private static final class Exited extends Error {
        Exited(String message) {
            super(message, null, false, false);
        }
    }

    /** A tool that is running or has ended. */
    private static final class Run {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        /** The part of the output that a process would have printed on stdout before its exit. */
        final ByteArrayOutputStream stdout = new ByteArrayOutputStream();
        final PrintStream printer = new PrintStream(output, true, StandardCharsets.UTF_8);
        private final Queue<Runnable> hooks = new ConcurrentLinkedQueue<>();
        final InputStream input;
        Thread thread;
        volatile Integer code;

        Run(String input) {
            this.input = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        }

        /** Runs the shutdown hooks, in which the console producer sends its remaining records. */
        void shutDown() {
            for (Runnable hook = hooks.poll(); hook != null; hook = hooks.poll()) hook.run();
        }
    }

    private static final InheritableThreadLocal<Run> CURRENT = new InheritableThreadLocal<>();
    private static final Map<String, Run> STARTED = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        PrintStream hostOutput = System.err;
        InputStream requests = System.in;
        System.setOut(router(hostOutput, true));
        System.setErr(router(hostOutput, false));
        System.setIn(new InputStream() {
            private InputStream input() {
                return CURRENT.get() == null ? requests : CURRENT.get().input;
            }

            @Override
            public int read() throws IOException {
                return input().read();
            }

            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                return input().read(bytes, from, length);
            }
        });
        Exit.setExitProcedure(ToolHost::exit);
        Exit.setHaltProcedure(ToolHost::exit);
        Exit.setShutdownHookAdder((name, hook) -> CURRENT.get().hooks.add(hook));
        Lines.serve(answers, ToolHost::verb);
        System.exit(0);
    }

    /** Returns a stream that writes to the output of the calling tool. */
    private static PrintStream router(PrintStream hostOutput, boolean isStdout) {
        return new PrintStream(new OutputStream() {
            @Override
            public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                Run run = CURRENT.get();
                (run == null ? hostOutput : run.printer).write(bytes, from, length);
                if (isStdout && run != null && run.code == null) run.stdout.write(bytes, from, length);
            }
        }, true, StandardCharsets.UTF_8);
    }

    private static Object verb(String verb, JsonNode args) throws Exception {
        switch (verb) {
            case "run": {
                Run run = start(args);
                run.thread.join();
                return result(run);
            }
            case "start":
                STARTED.put(args.get("name").asText(), start(args));
                return true;
            case "output":
                return result(STARTED.get(args.get("name").asText()));
            case "stop": {
                Run run = STARTED.remove(args.get("name").asText());
                run.shutDown();
                run.thread.join();
                return result(run);
            }
            default:
                throw new IllegalArgumentException("no verb " + verb);
        }
    }

    private static Run start(JsonNode args) {
        List<String> arguments = new ArrayList<>();
        args.get("args").forEach(word -> arguments.add(word.asText()));
        Run run = new Run(args.path("input").asText(""));
        run.thread = new Thread(() -> {
            CURRENT.set(run);
            call(args.get("tool").asText(), arguments.toArray(String[]::new), run);
            run.shutDown();
        });
        run.thread.start();
        return run;
    }

    /** Keeps the first exit code, because a tool that catches all exceptions may exit a second time. */
    private static void exit(int code, String message) {
        Run run = CURRENT.get();
        if (run.code == null) run.code = code;
        throw new Exited(message);
    }

    private static void call(String tool, String[] arguments, Run run) {
        try {
            Class.forName(tool).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (InvocationTargetException thrown) {
            thrown.getCause().printStackTrace(run.printer);
            if (run.code == null) run.code = 1;
        } catch (ReflectiveOperationException noSuchTool) {
            throw new IllegalStateException(noSuchTool);
        }
        if (run.code == null) run.code = 0;
    }

    private static Object result(Run run) {
        Map<String, Object> result = new HashMap<>();
        String output = run.output.toString(StandardCharsets.UTF_8);
        result.put("code", run.code);
        result.put("output", output);
        result.put("stdout", run.stdout.toString(StandardCharsets.UTF_8));
        result.put("error", errorCodeIn(output));
        return result;
    }

    /** Returns the code of the last Kafka exception in the output, which is the innermost cause. */
    private static Integer errorCodeIn(String output) {
        Integer code = null;
        int last = -1;
        for (Errors error : Errors.values()) {
            if (error.exception() == null) continue;
            int at = output.lastIndexOf(error.exception().getClass().getName());
            if (at > last) {
                last = at;
                code = (int) error.code();
            }
        }
        return code;
    }

    private ToolHost() {}
}
