package ottla.switching;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.invoke.MethodHandles;
import java.security.ProtectionDomain;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Spring has no hook for another broker, and Testcontainers none for its conditions. So chosen methods get a first
 * step: they call {@code intercept(this, name, arguments)} of a hook class, and return its result unless that is
 * {@link Switch#PROCEED}. This needs no order of jars.
 *
 * @param methods a pattern for their names. They take objects and ints, and return an object, a boolean or nothing
 */
record Patches(String hooks, String methods) {
    private static final ClassLoader LOADER = Patches.class.getClassLoader();
    private static final String OBJECT = "java/lang/Object";

    /** Only a class of the same package, the neighbour, gives the right to define one. */
    void apply(String name, String neighbour) {
        try (InputStream original = LOADER.getResourceAsStream(name + ".class")) {
            Class<?> known = Class.forName(neighbour.replace('/', '.'), false, LOADER);
            // Otherwise a parent loader has the library, and its own copy of the switch.
            if (known.getClassLoader() == LOADER && !define(known, patched(original.readAllBytes()))) {
                retransform(Class.forName(name.replace('/', '.'), false, LOADER));
            }
        } catch (IOException | ReflectiveOperationException | UnmodifiableClassException | RuntimeException error) {
            throw new IllegalStateException(name + " would start Apache Kafka in spite of ottla-switch, because of "
                    + error + ". Run the tests on the JUnit Platform, or on a JDK with -XX:+EnableDynamicAgentLoading; "
                    + Switch.WAY_BACK, error);
        }
    }

    /** Returns false if the class is already loaded. */
    private static boolean define(Class<?> neighbour, byte[] code) throws IllegalAccessException {
        try {
            MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup()).defineClass(code);
            return true;
        } catch (NoClassDefFoundError unusable) {
            // The project lacks a superclass, so no test can use this class.
            return true;
        } catch (LinkageError duplicate) {
            return false;
        }
    }

    /** Attaching an agent starts a second JVM, and newer ones warn of it, so it is only for a loaded class. */
    private void retransform(Class<?> loaded) throws UnmodifiableClassException {
        Instrumentation agent = ByteBuddyAgent.install();
        byte[][] result = {null};
        ClassFileTransformer transformer = new ClassFileTransformer() {
            @Override
            public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain of, byte[] code) {
                if (type != loaded) {
                    return null;
                }
                result[0] = patched(code);
                return result[0];
            }
        };
        agent.addTransformer(transformer, true);
        agent.retransformClasses(loaded);
        // The JVM ignores the exception of a transformer.
        if (result[0] == null) {
            throw new UnmodifiableClassException("its code cannot be read");
        }
    }

    private byte[] patched(byte[] original) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        new ClassReader(original).accept(new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
                MethodVisitor method = super.visitMethod(access, name, type, generic, thrown);
                return name.matches(methods) ? new FirstStep(method, name, Type.getMethodType(type), hooks) : method;
            }
        }, 0);
        return writer.toByteArray();
    }

    private static final class FirstStep extends MethodVisitor {
        private final String name;
        private final Type type;
        private final String hooks;

        FirstStep(MethodVisitor next, String name, Type type, String hooks) {
            super(Opcodes.ASM9, next);
            this.name = name;
            this.type = type;
            this.hooks = hooks;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            callHook();
            Label proceed = new Label();
            visitInsn(Opcodes.DUP);
            visitLdcInsn(Switch.PROCEED);
            visitJumpInsn(Opcodes.IF_ACMPEQ, proceed);
            Type result = type.getReturnType();
            if (result.getSort() == Type.BOOLEAN) {
                visitTypeInsn(Opcodes.CHECKCAST, "java/lang/Boolean");
                visitMethodInsn(Opcodes.INVOKEVIRTUAL, "java/lang/Boolean", "booleanValue", "()Z", false);
            } else if (result.getSort() != Type.VOID) {
                visitTypeInsn(Opcodes.CHECKCAST, result.getInternalName());
            }
            visitInsn(result.getOpcode(Opcodes.IRETURN));
            visitLabel(proceed);
            visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {OBJECT});
            visitInsn(Opcodes.POP);
        }

        private void callHook() {
            Type[] parameters = type.getArgumentTypes();
            visitVarInsn(Opcodes.ALOAD, 0);
            visitLdcInsn(name);
            visitLdcInsn(parameters.length);
            visitTypeInsn(Opcodes.ANEWARRAY, OBJECT);
            for (int i = 0; i < parameters.length; i++) {
                visitInsn(Opcodes.DUP);
                visitLdcInsn(i);
                visitVarInsn(parameters[i].getOpcode(Opcodes.ILOAD), i + 1);
                if (parameters[i].getSort() == Type.INT) {
                    String boxing = "(I)Ljava/lang/Integer;";
                    visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Integer", "valueOf", boxing, false);
                }
                visitInsn(Opcodes.AASTORE);
            }
            String hook = "(Ljava/lang/Object;Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/Object;";
            visitMethodInsn(Opcodes.INVOKESTATIC, "ottla/switching/" + hooks, "intercept", hook, false);
        }

        /** Spring's addTopics asserts that one of these fields is not null, to see that the broker runs. */
        @Override
        public void visitFieldInsn(int instruction, String owner, String field, String of) {
            if (instruction == Opcodes.GETFIELD && name.startsWith("addTopics") && field.matches("cluster|zookeeper")) {
                String hook = "(Ljava/lang/Object;)Ljava/lang/Object;";
                visitMethodInsn(Opcodes.INVOKESTATIC, "ottla/switching/" + hooks, "server", hook, false);
            } else {
                super.visitFieldInsn(instruction, owner, field, of);
            }
        }
    }
}
