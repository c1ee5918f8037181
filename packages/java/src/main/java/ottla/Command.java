package ottla;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Finds the command: the executable of a platform jar, else Node with the files of this jar, else ottla itself. */
final class Command {
    private static final String SYSTEM = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    private static final String SUFFIX = SYSTEM.startsWith("windows") ? ".exe" : "";

    private interface Unpacking {
        void into(Path folder, InputStream resource) throws IOException;
    }

    private Command() {}

    /** Synchronized, so that parallel tests unpack only once. */
    static synchronized List<String> find() throws IOException {
        String executable = "ottla" + SUFFIX;
        String ofPlatform = platform() + "/" + executable;
        if (Command.class.getResource(ofPlatform) != null) {
            Path folder = unpacked(ofPlatform, (fresh, resource) -> {
                Files.copy(resource, fresh.resolve(executable));
                if (!fresh.resolve(executable).toFile().setExecutable(true)) {
                    throw new IOException("cannot make a file executable in " + fresh);
                }
            });
            return List.of(folder.resolve(executable).toString());
        }
        Optional<String> node = onPath("node");
        if (node.isPresent() && Command.class.getResource("runtime.zip") != null) {
            return List.of(node.get(), unpacked("runtime.zip", Command::unzip).resolve("dist/cli/main.js").toString());
        }
        return List.of(onPath("ottla").orElseThrow(() -> new OttlaException(
                "Ottla needs Node 26 or newer on the path, or the dependency ottla:ottla-" + platform()
                        + ", which `npm run install:java` installs in a clone of Ottla")));
    }

    private static String platform() {
        String system = SYSTEM.startsWith("windows") ? "windows" : SYSTEM.startsWith("mac") ? "darwin" : SYSTEM;
        String processor = System.getProperty("os.arch");
        return system + "-" + processor.replaceAll("amd64|x86_64", "x64").replace("aarch64", "arm64");
    }

    private static Optional<String> onPath(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> new File(folder, name + SUFFIX))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getPath)
                .findFirst();
    }

    /** In the order of preference. */
    private static List<Path> caches() {
        Optional<Path> chosen = variable("OTTLA_CACHE_DIR");
        if (chosen.isPresent()) {
            return List.of(chosen.get());
        }
        Path ofUser = variable("XDG_CACHE_HOME").or(() -> variable("LOCALAPPDATA"))
                .orElse(Path.of(System.getProperty("user.home"), ".cache"));
        String user = System.getProperty("user.name").replaceAll("\\W", "_");
        // The home of an unknown user of a container is "?".
        return Stream.of(ofUser.resolve("ottla"), Path.of(System.getProperty("java.io.tmpdir"), "ottla-" + user))
                .filter(Path::isAbsolute)
                .toList();
    }

    private static Optional<Path> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty()).map(Path::of);
    }

    /** Unpacks a resource once, also if several JVMs start at the same time. Returns its folder. */
    private static Path unpacked(String name, Unpacking unpacking) throws IOException {
        String id;
        try (InputStream text = Command.class.getResourceAsStream(name + ".id")) {
            id = "jar-" + new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String> reasons = new ArrayList<>();
        for (Path cache : caches()) {
            try {
                makePrivate(cache);
                if (!Files.exists(cache.resolve(id))) {
                    unpack(Command.class.getResource(name), cache.resolve(id), unpacking);
                }
                return cache.resolve(id);
            } catch (IOException error) {
                reasons.add(error.toString());
            }
        }
        throw new OttlaException("Ottla cannot unpack its files; set OTTLA_CACHE_DIR to your own folder " + reasons);
    }

    /** Whoever can write to the cache could replace the code. */
    private static void makePrivate(Path cache) throws IOException {
        if (Files.getFileAttributeView(cache, PosixFileAttributeView.class) == null) {
            Files.createDirectories(cache);
            return;
        }
        if (!Files.isDirectory(cache)) {
            var onlyOwner = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
            Files.createDirectories(cache, onlyOwner);
        }
        PosixFileAttributes attributes = Files.readAttributes(cache, PosixFileAttributes.class);
        // A new file has the owner of this process, whose name Java does not know in every container.
        // Not createTempFile, which loads the security providers for its random name.
        Path own = Files.createFile(cache.resolve("owner" + ThreadLocalRandom.current().nextLong()));
        boolean isOwn = Files.getOwner(own).equals(attributes.owner());
        Files.delete(own);
        if (!isOwn
                || attributes.permissions().contains(PosixFilePermission.GROUP_WRITE)
                || attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IOException("other users can write to " + cache);
        }
    }

    private static void unpack(URL resource, Path folder, Unpacking unpacking) throws IOException {
        Path fresh = Files.createTempDirectory(folder.getParent(), folder.getFileName() + ".");
        try (InputStream content = resource.openStream()) {
            unpacking.into(fresh, content);
            Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException error) {
            try (Stream<Path> paths = Files.walk(fresh)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
            if (!Files.exists(folder)) {
                throw error;
            }
        }
    }

    private static void unzip(Path folder, InputStream resource) throws IOException {
        ZipInputStream zip = new ZipInputStream(resource);
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            if (!entry.isDirectory()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
