package ottla.switching;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.testcontainers.containers.Container.ExecResult;
import ottla.ComposeService;

/** {@code execInContainer} on the host. Only Ottla's versions of Kafka's scripts run: a shell could change the host. */
final class ContainerCommand {
    /** A part of a word that a shell would not expand. */
    private static final String PART = "'([^']*+)'|\"([^\"$`\\\\]*+)\"|([^\\s'\"$`\\\\|&;<>()#]++)";
    /** Not those that would use the processes or the data folders of the host. */
    private static final Pattern SCRIPT =
            Pattern.compile("(?:.*/)?(kafka-(?!server-|run-class|storage)[a-z-]+)(?:\\.sh)?");
    private static final String ADDRESS_FLAG = "--?(boot.*|broker-list)|-[bC]";
    private static final Pattern ADDRESS = Pattern.compile("(?:[\\w-]+://)?[\\w.-]*:(\\d{1,5})");

    private ContainerCommand() {}

    /** The command is an array of words, or an ExecConfig. */
    static ExecResult run(ComposeService service, Object command) throws Throwable {
        List<String> given = List.of(command instanceof String[] all ? all : Members.<String[]>get(command, "command"));
        boolean isShell = given.size() == 3 && given.get(0).matches("(.*/)?(ba)?sh") && given.get(1).matches("-\\w*c");
        List<String> words = isShell ? split(given.get(2)) : given;
        Matcher script = SCRIPT.matcher(words.isEmpty() ? "" : words.get(0));
        if (!script.matches() || Members.optional(command, "envVars") instanceof Map<?, ?> set && !set.isEmpty()) {
            throw Switch.refusal("execInContainer of " + given + ": on the host, it runs one of Kafka's client"
                    + " scripts, without pipes or variables");
        }
        List<String> onHost = new ArrayList<>(List.of(script.group(1)));
        for (String part : arguments(script.group(1), words.subList(1, words.size()))) {
            onHost.add(translated(service, onHost.get(onHost.size() - 1), part));
        }
        onHost.replaceAll(word -> word.equals("--zookeeper") ? "--bootstrap-server" : word);
        ComposeService.Result result = ComposeService.run(onHost);
        Constructor<ExecResult> create = ExecResult.class.getDeclaredConstructor(int.class, String.class, String.class);
        create.setAccessible(true);
        return create.newInstance(result.status(), result.output(), result.errors());
    }

    /** Each address and file follows its flag as a word of its own. One that is missed would be that of the host. */
    private static List<String> arguments(String script, List<String> words) {
        Stream<String> parts = words.stream()
                .flatMap(word -> Stream.of(word.split("=", word.matches("(?s)-(-|boot|broker).*") ? 2 : 1)));
        if (script.equals("kafka-cluster")) {
            parts = parts.flatMap(word -> Stream.of(word.split("(?<=^-[bCc])=?")))
                    .map(word -> word.matches("-c|--config") ? "--command-config" : word);
        }
        List<String> all = new ArrayList<>(parts.toList());
        boolean hasAddress = all.stream().anyMatch(word -> word.matches(ADDRESS_FLAG));
        if (script.equals("kafka-streams-application-reset") && !hasAddress) {
            // The default of this script.
            all.addAll(List.of("--bootstrap-server", "localhost:9092"));
        }
        return all;
    }

    private static String translated(ComposeService service, String flag, String value) {
        if (flag.equals("--zookeeper")) {
            return service.innerAddress()
                    .orElseThrow(() -> Switch.refusal("--zookeeper, because each listener advertises another port"));
        }
        if (flag.matches(ADDRESS_FLAG) || value.startsWith("bootstrap.servers=")) {
            return ADDRESS.matcher(value).replaceAll(address -> service.address(Integer.parseInt(address.group(1)))
                    .orElseThrow(() -> Switch.refusal(address.group() + ", which is no listener of the container")));
        }
        if (!flag.matches("--(.*[.-](config|file)|files)") || flag.matches("--(add|delete)-config")) {
            return value;
        }
        return service.hostPath(value).orElseThrow(() -> Switch.refusal(value + ", which no test has copied in"));
    }

    /** Empty unless the line is one command that needs no more of a shell than its quotes. */
    private static List<String> split(String line) {
        Pattern word = Pattern.compile("(?:" + PART + ")++");
        String joined = line.replace("\\\n", "").strip();
        if (!word.matcher(joined).replaceAll("").matches("[ \t]*")) {
            return List.of();
        }
        return word.matcher(joined).results()
                .map(each -> Pattern.compile(PART).matcher(each.group()).results()
                        .flatMap(part -> Stream.of(1, 2, 3).flatMap(group -> Stream.ofNullable(part.group(group))))
                        .collect(Collectors.joining()))
                .toList();
    }
}
