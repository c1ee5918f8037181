package ottla;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The methods that set up one invocation of a {@code @ParameterizedClass}. JUnit lets no extension intercept them.
 * They are found by the name of their annotation, which JUnit before 5.13 does not have.
 */
record InvocationSetup(String id, List<Method> methods) {
    static InvocationSetup of(String id, Class<?> testClass) {
        HierarchyTraversalMode order = HierarchyTraversalMode.TOP_DOWN;
        return new InvocationSetup(id, ReflectionSupport.findMethods(testClass, InvocationSetup::isSetup, order));
    }

    private static boolean isSetup(Method method) {
        return Stream.of(method.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().endsWith("BeforeParameterizedClassInvocation"));
    }

    /** Whether one of the methods is on the stack of this thread. */
    boolean isRunning() {
        return StackWalker.getInstance().walk(frames -> frames.anyMatch(frame -> methods.stream().anyMatch(method ->
                method.getName().equals(frame.getMethodName())
                        && method.getDeclaringClass().getName().equals(frame.getClassName()))));
    }

    /**
     * Whether all that the broker gets until the first test can end with this invocation. The first invocation also
     * creates a Spring context, whose work the others need. A parameter of the type {@link Ottla} gives that up.
     */
    boolean canOwnBroker(ExtensionContext testClass) {
        return !hasSpringContext(testClass)
                || methods.stream().anyMatch(method -> List.of(method.getParameterTypes()).contains(Ottla.class));
    }

    private static boolean hasSpringContext(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class).stream()
                        .flatMap(each -> Stream.of(each.value()))
                        .anyMatch(type -> type.getName().endsWith("SpringExtension"))
                || context.getParent().filter(InvocationSetup::hasSpringContext).isPresent();
    }
}
