package adapter;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.test.api.*;
import org.apache.kafka.common.utils.*;
import org.junit.jupiter.api.extension.*;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.*;
import org.junit.platform.launcher.core.*;

/**
 * Runs tests and prints a line for each: status, name, variant, seconds, detail. Arguments: the folder for logs, the seconds that a
 * test may take, and a group protocol or nothing for both.
 * The lines of standard input are `skip TESTS`, `flags TESTS FLAGS` and `run CLASS METHODS`, with regular expressions
 * for TESTS and METHODS. All fields are separated by tabs.
 */
public final class Runner implements TestExecutionListener, AfterTestExecutionCallback, ExecutionCondition {
    static final PrintStream console = System.out;
    static final List<String> skipped = new ArrayList<>();
    static final Map<String, String> flagsByTests = new LinkedHashMap<>();
    static final Set<String> wording = new java.util.concurrent.CopyOnWriteArraySet<>();
    static Path out;
    static long limitSeconds;
    static String groupProtocol;
    /** The flags of `ottla start` for the running test. */
    static volatile String flags = "";
    static volatile Path folder;
    static volatile boolean tearingDown;
    static volatile long started;

    public static void main(String[] args) throws Exception {
        out = Path.of(args[0]);
        limitSeconds = Long.parseLong(args[1]);
        groupProtocol = args[2];
        var chatter = new PrintStream(new FileOutputStream(out.resolve("tests.log").toFile(), true));
        System.setOut(chatter);
        System.setErr(chatter);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        // JUnit's timeout cannot interrupt a read from a socket; the end of the brokers does.
        new java.util.Timer("watchdog", true).schedule(new TimerTask() {
            @Override public void run() {
                if (System.currentTimeMillis() - started > limitSeconds * 1000) ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
            }
        }, 5000, 5000);
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null;) {
            String[] fields = line.split("\t");
            switch (fields[0]) {
                case "skip" -> skipped.add(fields[1]);
                case "flags" -> flagsByTests.put(fields[1], fields[2]);
                default -> run(fields[1], fields[2]);
            }
        }
        System.exit(0);
    }

    static void run(String testClass, String methods) throws Exception {
        PostDiscoveryFilter filter = test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource m)
            || m.getMethodName().matches(methods) && skipped.stream().noneMatch((m.getClassName() + "#" + m.getMethodName())::matches));
        folder = out.resolve(testClass);
        try {
            LauncherFactory.create(LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build())
                .execute(LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(testClass)).filters(filter)
                    .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                    // The @ClusterTest extension of 4.0 breaks parameterized tests in this JUnit.
                    .configurationParameter("junit.jupiter.extensions.autodetection.include", AppInfoParser.getVersion().startsWith("4.0") ? "adapter.*" : "*")
                    .configurationParameter("junit.jupiter.params.displayname.default", "{displayName}.{argumentsWithNames}")
                    .configurationParameter("junit.jupiter.execution.timeout.default", limitSeconds + "s").build(), new Runner());
        } catch (RuntimeException | LinkageError error) {
            report("FAIL", testClass, "", "0", describe(error));
        }
        stopNodes();
    }

    /** A test for both cluster types runs once: combined with one broker; else isolated, as half a process cannot be stopped. */
    @Override public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var run = ConditionEvaluationResult.enabled("");
        String name = context.getDisplayName().toLowerCase();
        if (name.contains("groupprotocol=") && !name.contains("groupprotocol=" + groupProtocol)) return ConditionEvaluationResult.disabled("");
        ClusterTest test = context.getTestMethod().map(m -> m.getAnnotation(ClusterTest.class)).orElse(null);
        if (test == null) return run;
        ClusterTestDefaults defaults = context.getRequiredTestClass().getAnnotation(ClusterTestDefaults.class);
        int types = test.types().length > 0 ? test.types().length : defaults == null ? 2 : defaults.types().length;
        int brokers = test.brokers() > 0 ? test.brokers() : defaults == null ? 1 : defaults.brokers();
        return types > 1 && context.getDisplayName().contains(brokers > 1 ? "Raft-Combined" : "Raft-Isolated") ? ConditionEvaluationResult.disabled("") : run;
    }

    /** A failed assertEquals. If two sentences differ, the test goes on to show what else differs, and ends as WORDING at best. */
    public static void notEqual(Object expected, Object actual, Object message) {
        if (expected instanceof String e && actual instanceof String a && e.split(" ").length > 2 && a.split(" ").length > 2) {
            wording.add(("<" + e + "> is <" + a + ">").replaceAll("\\s+", " "));
        } else {
            org.junit.jupiter.api.AssertionFailureBuilder.assertionFailure().message(message).expected(expected).actual(actual).buildAndThrow();
        }
    }

    @Override public void afterTestExecution(ExtensionContext context) { tearingDown = true; }

    @Override public void executionStarted(TestIdentifier test) {
        started = System.currentTimeMillis();
        if (!test.isTest()) return;
        tearingDown = false;
        Facade.missing = null;
        wording.clear();
        flags = flagsByTests.keySet().stream().filter(name(test)::matches).map(flagsByTests::get).findFirst().orElse("");
        folder = out.resolve(name(test).replaceAll(".*\\.", "").replaceAll("[^\\w]+", "-") + "-" + started % 1000000);
    }

    @Override public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable error = result.getThrowable().orElse(null);
        if (error == null && (!test.isTest() || Node.all.isEmpty())) return; // tests without a broker prove nothing here
        try {
            stopNodes();
            if (error == null && wording.isEmpty()) Utils.delete(folder.toFile());
            else if (error != null) try (var file = new PrintStream(Files.createDirectories(folder).resolve(test.isTest() ? "error.txt" : "class-error.txt").toFile())) { error.printStackTrace(file); }
            if (describe(error).contains("Unable to find metric")) Facade.internals("the metrics of a broker in its JVM");
            String status = Facade.missing != null ? "INTERNALS" : error == null ? (wording.isEmpty() ? "PASS" : "WORDING")
                : result.getStatus() == TestExecutionResult.Status.ABORTED ? "SKIP" : "FAIL";
            String variant = test.getDisplayName().replaceAll("^\\w+(\\(.*?\\))?[. ]?|, ?MetadataVersion=.*", "");
            report(status, name(test), variant, "" + (System.currentTimeMillis() - started) / 1000, Facade.missing != null ? Facade.missing : describe(error) + String.join("; ", wording));
        } catch (Exception e) {
            report("FAIL", name(test), "", "0", describe(e));
        }
    }

    static void stopNodes() throws Exception { for (Node node; (node = Node.all.poll()) != null;) node.stop(true); }

    static String name(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource m ? m.getClassName() + "#" + m.getMethodName() : test.getLegacyReportingName();
    }

    static String describe(Throwable error) {
        if (error == null) return "";
        while (error.getCause() != null && !(error instanceof AssertionError)) error = error.getCause();
        String text = (error.getClass().getSimpleName() + ": " + error.getMessage()).replaceAll("\\s+", " ");
        return text.substring(0, Math.min(600, text.length()));
    }

    static void report(String... fields) { console.println(String.join("\t", fields)); }
}
