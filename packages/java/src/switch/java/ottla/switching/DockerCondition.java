package ottla.switching;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.testcontainers.lifecycle.Startable;

/**
 * Testcontainers always finds Ottla's server, so this skips a class with {@code disabledWithoutDocker} if it has other
 * containers than Kafka and there is no engine. They can be in fields, methods or imported configurations, so this
 * reads the class and the classes of the project that it names. It is not for use in tests.
 */
public final class DockerCondition {
    /** The tags of entries in the constant pool of a class file. */
    private static final int TEXT = 1;
    private static final int METHOD = 10;
    private static final Pattern CLASS_NAME = Pattern.compile("(?:^|L)([\\w/$]+)(?:;|$)");
    private static final String KAFKA_CLASSES =
            "org\\.testcontainers\\.((containers\\.|kafka\\.(Confluent)?)Kafka|redpanda\\.Redpanda)Container";
    private static final ThreadLocal<Class<?>> EVALUATED = new ThreadLocal<>();
    private static final ClassValue<Boolean> HAS_ONLY_KAFKA = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> test) {
            DockerCondition search = new DockerCondition(test.getClassLoader());
            Members.hierarchy(test).forEach(type -> search.read(Type.getInternalName(type), true));
            return search.hasKafka && !search.needsDocker;
        }
    };

    private final ClassLoader loader;
    private final Set<String> seen = new HashSet<>();
    private boolean hasKafka;
    private boolean needsDocker;

    private DockerCondition(ClassLoader loader) {
        this.loader = loader;
    }

    /** The condition asks for Docker only if its annotation says so, but without naming the class. */
    public static Object intercept(Object condition, String method, Object[] arguments) {
        if (!method.equals("isDockerAvailable")) {
            EVALUATED.set(((ExtensionContext) arguments[0]).getRequiredTestClass());
            return Switch.PROCEED;
        }
        boolean lacksEngine =
                Switch.isOn() && !HAS_ONLY_KAFKA.get(EVALUATED.get()) && !OttlaStrategy.server().hasEngine();
        return lacksEngine ? Boolean.FALSE : Switch.PROCEED;
    }

    private void read(String name, boolean isAlsoInJar) {
        URL file = seen.add(name + isAlsoInJar) ? loader.getResource(name + ".class") : null;
        if (file == null || !file.getProtocol().matches(isAlsoInJar ? "file|jar" : "file")) {
            return;
        }
        try (InputStream content = file.openStream()) {
            byte[] code = content.readAllBytes();
            ClassReader pool = new ClassReader(code);
            char[] buffer = new char[pool.getMaxStringLength()];
            for (int item = 1; item < pool.getItemCount(); item++) {
                int at = pool.getItem(item);
                if (at > 0 && code[at - 1] == TEXT) {
                    String text = new String(code, at + 2, pool.readUnsignedShort(at), StandardCharsets.UTF_8);
                    needsDocker |= text.contains("jdbc:tc:");
                    for (Matcher named = CLASS_NAME.matcher(text); named.find(); ) {
                        // Most words without a package are names of members.
                        if (named.group(1).contains("/") || !name.contains("/")) {
                            read(named.group(1), false);
                        }
                    }
                } else if (at > 0 && code[at - 1] == METHOD
                        && pool.readUTF8(pool.getItem(pool.readUnsignedShort(at + 2)), buffer).equals("<init>")) {
                    noteCreated(Class.forName(pool.readClass(at, buffer).replace('/', '.'), false, loader));
                }
            }
        } catch (IOException | ClassNotFoundException | LinkageError | IllegalArgumentException unknown) {
            // The class may have any container.
            needsDocker = true;
        }
    }

    private void noteCreated(Class<?> type) {
        boolean isKafka = Members.hierarchy(type).anyMatch(each -> each.getName().matches(KAFKA_CLASSES));
        hasKafka |= isKafka;
        needsDocker |= Startable.class.isAssignableFrom(type) && !isKafka;
    }
}
