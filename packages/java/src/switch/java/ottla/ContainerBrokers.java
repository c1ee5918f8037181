package ottla;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerPort;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.utility.TestcontainersConfiguration;

/** The brokers behind the containers of a {@link ContainerServer}. It is not for use in tests. */
public final class ContainerBrokers {
    private static final String CONTROL_URL = "org.ottla.control-url";
    private static final boolean IS_IN_RUN = System.getenv("RUN_BY_OTTLA") != null;
    private static final Queue<Ottla> ATTACHED = new ConcurrentLinkedQueue<>();

    /** Null until Testcontainers has asked for an engine. */
    private static volatile DockerClient server;

    private ContainerBrokers() {}

    /** Returns a client that checks the reads of tests before a container ends, as closing a broker does. */
    public static DockerClient watch(DockerClient client) {
        server = client;
        if (IS_IN_RUN) {
            TestNames.listen(ContainerBrokers::nameTest);
        }
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().matches("(stop|kill|restart|remove)ContainerCmd")) {
                ATTACHED.forEach(UncheckedReads::check);
            }
            try {
                return method.invoke(client, arguments);
            } catch (InvocationTargetException error) {
                throw error.getCause();
            }
        };
        Class<?>[] types = {DockerClient.class};
        return (DockerClient) Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
    }

    /** The published ports of each running cluster, by the URL of its control API. */
    public static Map<String, List<Integer>> ports() {
        return running().collect(Collectors.groupingBy(
                container -> container.getLabels().get(CONTROL_URL),
                Collectors.flatMapping(
                        container -> Stream.of(container.getPorts()).map(ContainerPort::getPublicPort),
                        Collectors.toList())));
    }

    public static Ottla attach(String controlUrl) {
        Ottla ottla = Ottla.attach(controlUrl, null);
        ATTACHED.add(ottla);
        return ottla;
    }

    /** For the findings of a container that starts within a test. Testcontainers reuses none whose labels differ. */
    public static void labelWithTest(CreateContainerCmd command) {
        if (IS_IN_RUN && !TestcontainersConfiguration.getInstance().environmentSupportsReuse()) {
            Map<String, String> labels = new HashMap<>(command.getLabels() == null ? Map.of() : command.getLabels());
            labels.put("org.ottla.test", TestNames.current());
            command.withLabels(labels);
        }
    }

    /** Other JVMs of the run have their own containers and tests. */
    private static void nameTest(String test) {
        try {
            running().filter(container -> DockerClientFactory.SESSION_ID.equals(container.getLabels().getOrDefault(
                            DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL, DockerClientFactory.SESSION_ID)))
                    .map(container -> container.getLabels().get(CONTROL_URL))
                    .distinct()
                    .forEach(url -> new Control(BrokerProcess.attached(url, null)).nameTest(test));
        } catch (OttlaException ended) {
            // A parallel test has stopped its container.
        }
    }

    private static Stream<Container> running() {
        return server == null
                ? Stream.empty()
                : server.listContainersCmd().withLabelFilter(List.of(CONTROL_URL)).exec().stream()
                        .filter(container -> container.getState().equals("running"));
    }
}
