package adapter;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;

/** The TCP sockets of a process, from Linux's /proc. */
record Sockets(Set<Integer> listeningPorts, List<Integer> localPortsOfConnections) {
    private static final String LISTENING = "0A";

    static Sockets of(Process process) throws IOException {
        Path folder = Path.of("/proc/" + process.pid());
        var open = new HashSet<String>();
        try (var files = Files.newDirectoryStream(folder.resolve("fd"))) {
            for (Path file : files) {
                try { open.add(Files.readSymbolicLink(file).toString()); } catch (NoSuchFileException closed) { }
            }
        }
        var sockets = new Sockets(new TreeSet<>(), new ArrayList<>());
        for (String table : List.of("net/tcp", "net/tcp6")) {
            if (!Files.exists(folder.resolve(table))) continue;
            for (String line : Files.readAllLines(folder.resolve(table))) {
                String[] fields = line.trim().split("\\s+");
                if (!open.contains("socket:[" + fields[9] + "]")) continue;
                int port = Integer.parseInt(fields[1].substring(fields[1].indexOf(':') + 1), 16);
                (fields[3].equals(LISTENING) ? sockets.listeningPorts : sockets.localPortsOfConnections).add(port);
            }
        }
        return sockets;
    }

    int acceptedConnections() { return (int) localPortsOfConnections.stream().filter(listeningPorts::contains).count(); }
}
