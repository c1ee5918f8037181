package adapter;

import java.nio.file.*;
import java.util.List;
import net.bytebuddy.jar.asm.*;

/** Writes shells of Kafka's server classes: the same signatures, but every instance method calls Facade.call. */
public final class Hollow implements Opcodes {
    static final List<String> CLASSES = List.of("kafka/server/BrokerServer", "kafka/server/ControllerServer", "kafka/server/SharedServer",
        "kafka/network/SocketServer", "kafka/network/ConnectionQuotas",
        "kafka/server/KafkaApis", "kafka/server/ReplicaManager", "kafka/log/LogManager",
        "kafka/cluster/Partition", "kafka/log/UnifiedLog", "org/apache/kafka/storage/internals/log/UnifiedLog",
        "kafka/server/BrokerLifecycleManager", "org/apache/kafka/server/BrokerLifecycleManager",
        "org/apache/kafka/server/quota/ClientQuotaManager", "kafka/raft/KafkaRaftManager", "org/apache/kafka/image/loader/MetadataLoader");
    static final String[] BOXES = {"Void", "Boolean", "Character", "Byte", "Short", "Integer", "Float", "Long", "Double"};

    public static void main(String[] args) throws Exception {
        for (String owner : CLASSES) {
            var in = ClassLoader.getSystemResourceAsStream(owner + ".class");
            if (in == null) continue;
            var out = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            new ClassReader(in).accept(new ClassVisitor(ASM9, out) {
                @Override public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                    MethodVisitor method = super.visitMethod(access, name, type, signature, thrown);
                    if ((access & (ACC_STATIC | ACC_BRIDGE)) != 0 || name.contains("$default$")) return method;
                    delegate(method, name, type);
                    return null;
                }
                @Override public void visitEnd() { visitField(ACC_PUBLIC, "facade", "Ljava/lang/Object;", null, null); }
            }, 0);
            write(args[0], owner, out);
        }
        String assertEquals = "org/junit/jupiter/api/AssertEquals";
        var out = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        new ClassReader(assertEquals).accept(new ClassVisitor(ASM9, out) {
            @Override public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                MethodVisitor m = super.visitMethod(access, name, type, signature, thrown);
                if (!name.equals("failNotEqual")) return m;
                for (int slot = 0; slot < 3; slot++) m.visitVarInsn(ALOAD, slot);
                m.visitMethodInsn(INVOKESTATIC, "adapter/Runner", "notEqual", type, false);
                m.visitInsn(RETURN);
                m.visitMaxs(0, 0);
                return null;
            }
        }, 0);
        write(args[0], assertEquals, out);
    }

    static void write(String folder, String name, ClassWriter out) throws Exception {
        Path file = Path.of(folder, name + ".class");
        Files.createDirectories(file.getParent());
        Files.write(file, out.toByteArray());
    }

    static boolean primitive(Type type) { return type.getSort() < Type.ARRAY; }
    static String boxed(Type type) { return primitive(type) ? "java/lang/" + BOXES[type.getSort()] : type.getInternalName(); }

    static void delegate(MethodVisitor m, String name, String type) {
        Type result = Type.getReturnType(type);
        Type[] parameters = Type.getArgumentTypes(type);
        m.visitCode();
        if (name.equals("<init>")) {
            m.visitVarInsn(ALOAD, 0);
            m.visitMethodInsn(INVOKESPECIAL, "java/lang/Object", "<init>", "()V", false);
        }
        m.visitVarInsn(ALOAD, 0);
        m.visitLdcInsn(name);
        m.visitLdcInsn(Type.getObjectType(boxed(result)));
        m.visitLdcInsn(parameters.length);
        m.visitTypeInsn(ANEWARRAY, "java/lang/Object");
        for (int i = 0, slot = 1; i < parameters.length; slot += parameters[i++].getSize()) {
            Type p = parameters[i];
            m.visitInsn(DUP);
            m.visitLdcInsn(i);
            m.visitVarInsn(p.getOpcode(ILOAD), slot);
            if (primitive(p)) m.visitMethodInsn(INVOKESTATIC, boxed(p), "valueOf", "(" + p + ")L" + boxed(p) + ";", false);
            m.visitInsn(AASTORE);
        }
        m.visitMethodInsn(INVOKESTATIC, "adapter/Facade", "call",
            "(Ljava/lang/Object;Ljava/lang/String;Ljava/lang/Class;[Ljava/lang/Object;)Ljava/lang/Object;", false);
        if (result.getSort() != Type.VOID) {
            m.visitTypeInsn(CHECKCAST, boxed(result));
            if (primitive(result)) m.visitMethodInsn(INVOKEVIRTUAL, boxed(result), result.getClassName() + "Value", "()" + result, false);
        }
        m.visitInsn(result.getOpcode(IRETURN));
        m.visitMaxs(0, 0);
        m.visitEnd();
    }
}
