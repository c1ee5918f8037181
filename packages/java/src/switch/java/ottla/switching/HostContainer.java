package ottla.switching;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.NetworkSettings;
import com.github.dockerjava.api.model.Ports;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.shaded.com.github.dockerjava.core.command.CreateContainerCmdImpl;
import org.testcontainers.utility.MountableFile;
import org.testcontainers.utility.TestcontainersConfiguration;
import ottla.ComposeService;

/**
 * A Kafka container that is a process on the host. The container's own code writes its variables and its start script,
 * and {@code --compose} runs them. This object is also its Docker client, which refuses every command.
 */
final class HostContainer implements InvocationHandler {
    static final String HOST = "localhost";
    private static final Map<Integer, String> ABSENT = Map.of(2181, "ZooKeeper", 9644, "Redpanda's admin API");

    private final GenericContainer<?> container;
    private final String image;
    private final List<String> lines = new ArrayList<>();
    private final Set<Consumer<OutputFrame>> followers = ConcurrentHashMap.newKeySet();
    /** Null before the start and after the stop. */
    private volatile ComposeService service;

    private HostContainer(GenericContainer<?> container, String image) {
        this.container = container;
        this.image = image;
    }

    static void adopt(GenericContainer<?> container, String image) throws IllegalAccessException {
        Class<?>[] types = {DockerClient.class};
        HostContainer handler = new HostContainer(container, image);
        Members.set(container, "dockerClient", Proxy.newProxyInstance(types[0].getClassLoader(), types, handler));
    }

    /** Null for a real container. */
    static HostContainer of(GenericContainer<?> container) {
        DockerClient client = container.getDockerClient();
        return client instanceof Proxy && Proxy.getInvocationHandler(client) instanceof HostContainer own ? own : null;
    }

    @Override
    public Object invoke(Object client, Method method, Object[] arguments) throws ReflectiveOperationException {
        if (method.getDeclaringClass() == Object.class) {
            return method.invoke(this, arguments);
        }
        // start() calls it only to find an engine.
        if (method.getName().equals("authConfig")) {
            return null;
        }
        throw needsDocker(method.getName());
    }

    private static RuntimeException needsDocker(String call) {
        return Switch.refusal(call + " of Docker, because Ottla runs on the host. If Docker runs, withNetwork gives"
                + " a Kafka, but not a Redpanda, a container");
    }

    @SuppressWarnings("unchecked")
    Object intercept(String method, Object[] arguments) throws Throwable {
        ComposeService current = service;
        return switch (method) {
            case "start" -> Switch.PROCEED;
            case "tryStart" -> start();
            case "stop" -> stop();
            case "getDockerImageName" -> image;
            case "getHost" -> HOST;
            case "isCreated" -> current != null;
            case "isRunning" -> current != null && current.isRunning();
            case "getMappedPort" -> current == null ? Switch.PROCEED : mappedPort((int) arguments[0]);
            case "getLogs" -> arguments.length == 0 || hasOutput(arguments[0]) ? logs() : "";
            case "followOutput" ->
                    arguments.length == 1 || hasOutput(arguments[1]) ? follow((Consumer<OutputFrame>) arguments[0]) : 0;
            case "copyFileToContainer" -> copy((Transferable) arguments[0], (String) arguments[1]);
            default -> ContainerCommand.run(started(), arguments[arguments.length - 1]);
        };
    }

    private ComposeService started() {
        if (service == null) {
            throw new IllegalStateException("the container of " + image + " is not running");
        }
        return service;
    }

    private Object start() throws Throwable {
        refuseSettings();
        CreateContainerCmd settings = new CreateContainerCmdImpl(unused -> null, null, image);
        // A network would be created in Docker.
        Members.call(container.withNetwork(null), "applyConfiguration", settings);
        InspectContainerResponse info = info("ottla-on-the-host-" + UUID.randomUUID());
        synchronized (lines) {
            lines.clear();
        }
        service = new ComposeService(image);
        try {
            Members.set(container, "containerId", info.getId());
            Members.set(container, "containerInfo", info);
            addPortsAndFiles(settings);
            Members.call(container, "containerIsCreated", info.getId());
            container.getLogConsumers().forEach(this::follow);
            List<String> program = Stream.of(settings.getEntrypoint(), settings.getCmd()).flatMap(Stream::ofNullable)
                    .flatMap(Stream::of).toList();
            List<String> variables = new ArrayList<>(List.of(settings.getEnv()));
            if (Containers.isRedpanda(container)) {
                // Its entry point would wait for a configuration file, which --compose does not read.
                program = program.stream().dropWhile(word -> !word.equals("redpanda")).toList();
                variables.add("REDPANDA_ADVERTISE_KAFKA_ADDRESS=" + HOST + ":" + mappedPort(9092));
            } else {
                Members.call(container, "containerIsStarting", info, false);
            }
            service.start(program, variables, this::print);
            Members.call(container, "containerIsStarted", info, false);
            return null;
        } catch (Throwable error) {
            stop();
            throw error;
        }
    }

    private void refuseSettings() throws IllegalAccessException {
        for (var setting : Map.of("authenticationMethod", "enableSasl()", "enableAuthorization",
                "enableAuthorization()", "schemaRegistryAuthenticationMethod", "enableSchemaRegistryHttpBasicAuth()",
                "externalZookeeperConnect", "withExternalZookeeper()").entrySet()) {
            if (!String.valueOf(Members.optional(container, setting.getKey())).matches("null|none|false")) {
                throw Switch.refusal(setting.getValue() + " on the host");
            }
        }
        if (container.getEnvMap().getOrDefault("KAFKA_CONTROLLER_QUORUM_VOTERS", "").contains(",")) {
            throw Switch.refusal("several KAFKA_CONTROLLER_QUORUM_VOTERS without withNetwork and a Docker engine");
        }
        if (container.isShouldBeReused() && TestcontainersConfiguration.getInstance().environmentSupportsReuse()) {
            Switch.log(Level.WARNING, "withReuse has no effect: each start gets a new broker, which ends with the JVM");
        }
    }

    private void addPortsAndFiles(CreateContainerCmd settings) throws IOException, IllegalAccessException {
        HostConfig host = settings.getHostConfig();
        for (Map.Entry<ExposedPort, Ports.Binding[]> each : host.getPortBindings().getBindings().entrySet()) {
            int fixed = Stream.ofNullable(each.getValue()).flatMap(Stream::of).map(Ports.Binding::getHostPortSpec)
                    .filter(port -> port != null && !port.isEmpty()).mapToInt(Integer::parseInt).max().orElse(0);
            if (!ABSENT.containsKey(each.getKey().getPort())) {
                service.publish(each.getKey().getPort(), fixed);
            }
        }
        Stream.of(host.getBinds()).forEach(bind -> service.mount(bind.getVolume().getPath(), bind.getPath()));
        for (String field : List.of("copyToFileContainerPathMap", "copyToTransferableContainerPathMap")) {
            for (var file : Members.<Map<Transferable, String>>get(container, field).entrySet()) {
                copy(file.getKey(), file.getValue());
            }
        }
    }

    private Object stop() throws Throwable {
        ComposeService stopped = service;
        if (stopped == null) {
            return null;
        }
        InspectContainerResponse info = container.getContainerInfo();
        try (stopped) {
            Members.call(container, "containerIsStopping", info);
        } finally {
            service = null;
            followers.forEach(follower -> follower.accept(OutputFrame.END));
            followers.clear();
            Members.set(container, "containerId", null);
            Members.set(container, "containerInfo", null);
        }
        return Members.call(container, "containerIsStopped", info);
    }

    private int mappedPort(int port) {
        if (ABSENT.containsKey(port)) {
            throw Switch.refusal("getMappedPort(" + port + "), because Ottla does not have " + ABSENT.get(port));
        }
        return service.published(port)
                .orElseThrow(() -> new IllegalArgumentException("Requested port (" + port + ") is not mapped"));
    }

    /** A tar archive is the only form that files and folders have in common. */
    private Object copy(Transferable source, String path) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
            File file = source instanceof MountableFile mounted ? new File(mounted.getResolvedPath()) : null;
            source.transferTo(tar, path.endsWith("/") && file != null && file.isFile() ? path + file.getName() : path);
        }
        // The subclass has another getNextEntry in older releases.
        ArchiveInputStream<?> tar = new TarArchiveInputStream(new ByteArrayInputStream(archive.toByteArray()));
        for (ArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            if (!entry.isDirectory()) {
                started().write("/" + entry.getName(), tar.readAllBytes());
            }
        }
        return null;
    }

    /** All of the log counts as standard output. */
    private static boolean hasOutput(Object types) {
        List<Object> all = List.of((Object[]) types);
        return all.isEmpty() || all.contains(OutputFrame.OutputType.STDOUT);
    }

    private String logs() {
        synchronized (lines) {
            return String.join("", lines);
        }
    }

    private Object follow(Consumer<OutputFrame> follower) {
        synchronized (lines) {
            lines.forEach(line -> follower.accept(frame(line)));
            return followers.add(follower);
        }
    }

    private void print(String line) {
        synchronized (lines) {
            lines.add(line + "\n");
            followers.forEach(follower -> follower.accept(frame(line + "\n")));
        }
    }

    private static OutputFrame frame(String line) {
        return new OutputFrame(OutputFrame.OutputType.STDOUT, line.getBytes(StandardCharsets.UTF_8));
    }

    private static InspectContainerResponse info(String id) throws IllegalAccessException {
        InspectContainerResponse info = new InspectContainerResponse() {
            @Override
            public NetworkSettings getNetworkSettings() {
                throw needsDocker("getNetworkSettings");
            }

            /** The container's toString calls this one, which would call each getter. */
            @Override
            public String toString() {
                return id;
            }
        };
        Members.set(info, "id", id);
        Members.set(info, "name", "/" + id);
        Members.set(info, "config", new ContainerConfig().withHostName(HOST));
        Members.set(info, "hostConfig", HostConfig.newHostConfig().withPortBindings(new Ports()));
        return info;
    }
}
