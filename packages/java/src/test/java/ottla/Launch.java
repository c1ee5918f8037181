package ottla;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The result of test classes that another test has run. Surefire itself skips static nested classes. */
record Launch(long passed, List<Throwable> failures) {
    static Launch of(Map<String, String> parameters, Class<?>... classes) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .configurationParameters(parameters)
                .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList())
                .build(), listener);
        TestExecutionSummary summary = listener.getSummary();
        var failures = summary.getFailures().stream().map(TestExecutionSummary.Failure::getException).toList();
        return new Launch(summary.getTestsSucceededCount(), failures);
    }
}
