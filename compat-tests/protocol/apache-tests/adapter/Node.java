package adapter;

import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.server.ServerSocketFactory;

/** One external process, with the configs and folders that the test chose. The shell runs $BROKER_COMMAND; $0 is the properties file. */
final class Node {
    static final Queue<Node> all = new ConcurrentLinkedQueue<>();
    static final AtomicInteger nextPort = new AtomicInteger();

    final Map<String, String> settings = new TreeMap<>();
    final Map<String, Integer> ports = new LinkedHashMap<>();
    final List<SignIn> relays = new ArrayList<>();
    final KafkaConfig config;
    final MetaPropertiesEnsemble folders;
    final CompletableFuture<Map<Integer, InetSocketAddress>> voters;
    final ServerSocketFactory sockets;
    final Metadata metadata;
    final boolean isBroker, isController;
    final int id;
    final Path output;
    volatile Process process;
    volatile Callable<Boolean> starting;

    /** Takes the arguments of SharedServer's constructor. */
    @SuppressWarnings("unchecked")
    Node(Object[] args) throws Exception {
        ((KafkaConfig) args[0]).originals().forEach((name, value) -> { if (value != null) settings.put(name, text(value)); });
        for (String key : List.of("listeners", "controller.listener.names")) settings.computeIfPresent(key, (k, list) -> list.replaceAll(",$", ""));
        settings.put("unstable.api.versions.enable", "false");
        settings.put("unstable.feature.versions.enable", "false");
        config = new KafkaConfig(new HashMap<>(settings), false);
        folders = (MetaPropertiesEnsemble) args[1];
        voters = (CompletableFuture<Map<Integer, InetSocketAddress>>) args[4];
        sockets = (ServerSocketFactory) args[7];
        id = config.nodeId();
        isBroker = settings.get("process.roles").contains("broker");
        isController = settings.get("process.roles").contains("controller");
        metadata = new Metadata(this);
        output = Files.createDirectories(Runner.folder).resolve("node-" + id + ".log");
        all.add(this);
    }

    static String text(Object value) {
        if (value instanceof Password password) return password.value();
        if (value instanceof Class<?> type) return type.getName();
        if (value instanceof Collection<?> list) return list.stream().map(Node::text).collect(Collectors.joining(","));
        return value.toString();
    }

    /** The static configs, overridden by the dynamic ones in the metadata that the node has applied. */
    KafkaConfig currentConfig() throws Exception {
        if (!running() || starting != null) return config;
        var dynamic = new HashMap<String, String>();
        for (String name : List.of("", "" + id)) {
            dynamic.putAll(metadata.image().configs().configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, name)));
        }
        if (dynamic.isEmpty()) return config;
        settings.forEach(dynamic::putIfAbsent);
        return new KafkaConfig(dynamic, false);
    }

    static int freePort() { return 12000 + nextPort.getAndIncrement() % 18000; }
    static String name(String listener) { return listener.substring(0, listener.indexOf(':')).trim().toUpperCase(); }
    boolean running() { return process != null && process.isAlive(); }
    List<File> logDirs() {
        return Stream.of(settings.getOrDefault("log.dirs", settings.get("log.dir")).split(",")).map(d -> new File(d).getAbsoluteFile()).toList();
    }

    synchronized Map<String, Integer> ports() throws IOException {
        if (!ports.isEmpty()) return ports;
        for (String listener : settings.get("listeners").split(",")) {
            int port = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1).trim());
            try (var reserved = sockets.openServerSocket(name(listener), new InetSocketAddress("localhost", port == 0 ? freePort() : port), -1, -1)) {
                ports.put(name(listener), reserved.socket().getLocalPort());
            }
        }
        return ports;
    }

    /** The port of a listener. One that was added at runtime has the port that the static configs do not explain; 0 until it is open. */
    int boundPort(String listener) throws IOException {
        if (ports().containsKey(listener) || !running()) return ports.getOrDefault(listener, 0);
        return Sockets.of(process).listeningPorts().stream().filter(port -> !ports.containsValue(port)).findFirst().orElse(0);
    }

    /** The port of a listener for clients with one of these protocols, or 0. */
    int port(String protocols) {
        String map = "," + settings.getOrDefault("listener.security.protocol.map", "").toUpperCase() + ",";
        return ports.keySet().stream().filter(n -> !n.startsWith("CONTROLLER") && map.matches(".*, ?" + n + ":(" + protocols + "),.*"))
            .map(ports::get).findFirst().orElse(0);
    }

    synchronized void start() throws Exception {
        if (running()) return;
        ports();
        var file = new Properties();
        file.putAll(settings);
        for (String key : List.of("listeners", "advertised.listeners")) {
            file.computeIfPresent(key, (k, list) -> Stream.of(list.toString().split(","))
                .map(l -> l.trim().replaceAll(":0$", ":" + ports.get(name(l)))).collect(Collectors.joining(",")));
        }
        if (file.getProperty("controller.quorum.voters", "").endsWith(":0")) {
            voters.get().forEach((voter, address) -> file.put("controller.quorum.voters", voter + "@localhost:" + address.getPort()));
        }
        if (!file.containsKey("log.dirs")) file.putIfAbsent("log.dir", config.metadataLogDir());
        SignIn.replacePrincipalBuilder(this, file);
        // With this principal, the authorizers of the tests for SCRAM credentials allow everything.
        if (file.getProperty("principal.builder.class", "").endsWith("ReturningAuthorized")) {
            file.keySet().removeAll(List.of("principal.builder.class", "authorizer.class.name"));
        }
        Path path = output.resolveSibling("node-" + id + ".properties");
        try (var out = Files.newOutputStream(path)) { file.store(out, null); }
        var command = new ProcessBuilder("sh", "-c", "exec " + System.getenv("BROKER_COMMAND"), path.toString());
        command.environment().put("OTTLA_FLAGS", Runner.flags);
        command.environment().put("KAFKA_OPTS", System.getProperties().stringPropertyNames().stream()
            .filter(p -> p.equals("java.security.auth.login.config") || p.startsWith("org.apache.kafka."))
            .map(p -> "-D" + p + "=" + System.getProperty(p)).collect(Collectors.joining(" ")));
        process = command.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())).start();
    }

    /** The Scala harness starts its nodes one by one. To let them start together, wait at their first use instead. */
    void awaitStart(Callable<Boolean> condition) throws Exception {
        if (StackWalker.getInstance().walk(s -> s.anyMatch(f -> f.getMethodName().matches("createBrokers|newKRaftQuorum")))) starting = condition;
        else await(condition);
    }

    static void awaitAll() throws Exception {
        for (Node node : all) {
            Callable<Boolean> condition = node.starting;
            node.starting = null;
            if (condition != null && node.process != null) node.await(condition);
        }
    }

    void await(Callable<Boolean> condition) throws Exception {
        for (long end = System.currentTimeMillis() + 120_000; !condition.call(); Thread.sleep(80)) {
            for (Node node : all) {
                if ((node == this || node.isController) && node.process != null && !node.running()) throw node.notStarted();
            }
            if (System.currentTimeMillis() > end) throw notStarted();
        }
    }

    private RuntimeException notStarted() throws IOException {
        var lines = Files.readAllLines(output);
        return new IllegalStateException("node " + id + " did not start: " + lines.subList(Math.max(0, lines.size() - 1), lines.size()));
    }

    boolean listens() {
        try (var socket = new Socket("localhost", ports.values().iterator().next())) { return true; } catch (IOException notYet) { return false; }
    }

    void stop(boolean kill) throws Exception {
        Process stopped = process;
        if (stopped == null) return;
        process = null;
        try {
            if (!kill && stopped.toHandle().destroy()) stopped.waitFor(60, TimeUnit.SECONDS);
        } finally {
            stopped.destroyForcibly().waitFor();
            for (SignIn relay : relays) relay.close();
            relays.clear();
        }
    }
}
