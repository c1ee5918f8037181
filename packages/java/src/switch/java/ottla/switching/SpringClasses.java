package ottla.switching;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/**
 * Spring has no hook for another broker. So this defines Spring's broker classes before the class loader does, with
 * calls of {@link ottla.spring.SpringBrokers} where they start Apache Kafka. It needs no agent and no order of jars.
 */
final class SpringClasses {
    private static final String PACKAGE = "org/springframework/kafka/test/";
    /** A class in Spring Kafka 3.0, and later the interface of the other two. */
    private static final String BROKER = PACKAGE + "EmbeddedKafkaBroker";
    private static final String KRAFT = PACKAGE + "EmbeddedKafkaKraftBroker";
    private static final String ZOOKEEPER = PACKAGE + "EmbeddedKafkaZKBroker";
    private static final String HOOKS = "ottla/spring/SpringBrokers";
    /** They return or change objects of Apache Kafka's server. */
    private static final Set<String> REFUSED = Set.of("getCluster", "getKafkaServer", "getKafkaServers", "bounce",
            "restart", "getZookeeper", "getZooKeeperClient", "getZookeeperConnectionString");

    private SpringClasses() {}

    static void replace() {
        List<String> newer = Stream.of(KRAFT, ZOOKEEPER).filter(Switch::hasClass).toList();
        // Only a class of the same package gives the right to define one.
        String neighbour = newer.isEmpty() ? BROKER + "$EmbeddedZookeeper" : BROKER;
        for (String name : newer.isEmpty() ? List.of(BROKER) : newer) {
            ClassLoader loader = SpringClasses.class.getClassLoader();
            try (InputStream original = loader.getResourceAsStream(name + ".class")) {
                ClassWriter changed = new ClassWriter(ClassWriter.COMPUTE_MAXS);
                new ClassReader(original).accept(new Changes(name, changed), 0);
                Class<?> known = Class.forName(neighbour.replace('/', '.'), false, loader);
                define(MethodHandles.privateLookupIn(known, MethodHandles.lookup()), name, changed.toByteArray());
            } catch (IOException | ReflectiveOperationException | NoClassDefFoundError error) {
                throw notReplaced(name, "of " + error, error);
            }
        }
    }

    private static void define(MethodHandles.Lookup lookup, String name, byte[] code) throws IllegalAccessException {
        try {
            lookup.defineClass(code);
        } catch (LinkageError error) {
            if (error.getClass() != LinkageError.class) {
                throw error;
            }
            throw notReplaced(name, "that class was loaded before the switch. Run the tests on the JUnit Platform"
                    + " (for JUnit 4, add junit-vintage-engine), and use the class in no agent or listener", error);
        }
    }

    private static IllegalStateException notReplaced(String name, String reason, Throwable cause) {
        return new IllegalStateException(name.substring(PACKAGE.length()) + " would start Apache Kafka in spite of"
                + " ottla-switch, because " + reason + "; " + Switch.WAY_BACK, cause);
    }

    private static final class Changes extends ClassVisitor {
        private final String owner;

        Changes(String owner, ClassVisitor next) {
            super(SpringAsmInfo.ASM_VERSION, next);
            this.owner = owner;
        }

        /** Null drops Spring's code of the method. */
        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
            MethodVisitor method = super.visitMethod(access, name, type, signature, thrown);
            if (name.equals("afterPropertiesSet")) {
                callHook(method, "start", "V");
                return end(method, Opcodes.RETURN);
            }
            if (name.equals("getBrokersAsString") && owner.equals(KRAFT)) {
                callHook(method, "addresses", "Ljava/lang/String;");
                return end(method, Opcodes.ARETURN);
            }
            if (name.equals("getBrokerAddress")) {
                String addresses = "()[" + type.substring(type.indexOf(')') + 1);
                method.visitVarInsn(Opcodes.ALOAD, 0);
                method.visitMethodInsn(Opcodes.INVOKEVIRTUAL, owner, "getBrokerAddresses", addresses, false);
                method.visitVarInsn(Opcodes.ILOAD, 1);
                method.visitInsn(Opcodes.AALOAD);
                return end(method, Opcodes.ARETURN);
            }
            if (REFUSED.contains(name)) {
                method.visitLdcInsn(name + "() needs Apache Kafka's server, which ottla-switch has replaced; "
                        + Switch.WAY_BACK);
                String refusal = "(Ljava/lang/String;)Ljava/lang/RuntimeException;";
                method.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, "refusal", refusal, false);
                return end(method, Opcodes.ATHROW);
            }
            if (name.equals("destroy")) {
                callHook(method, "stop", "V");
            }
            return name.startsWith("addTopics") ? new CheckOfStart(method) : method;
        }

        private static void callHook(MethodVisitor method, String hook, String result) {
            method.visitVarInsn(Opcodes.ALOAD, 0);
            method.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, hook, "(Ljava/lang/Object;)" + result, false);
        }

        private static MethodVisitor end(MethodVisitor method, int instruction) {
            method.visitInsn(instruction);
            method.visitMaxs(0, 0);
            return null;
        }
    }

    /** Spring asserts that one of these fields is not null, to see that the broker runs. */
    private static final class CheckOfStart extends MethodVisitor {
        CheckOfStart(MethodVisitor next) {
            super(SpringAsmInfo.ASM_VERSION, next);
        }

        @Override
        public void visitFieldInsn(int instruction, String owner, String name, String type) {
            if (instruction == Opcodes.GETFIELD && name.matches("cluster|zookeeper")) {
                visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, "running", "(Ljava/lang/Object;)Lottla/Ottla;", false);
            } else {
                super.visitFieldInsn(instruction, owner, name, type);
            }
        }
    }
}
