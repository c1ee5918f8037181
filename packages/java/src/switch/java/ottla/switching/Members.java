package ottla.switching;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The private and protected members of the switched classes. */
final class Members {
    private Members() {}

    @SuppressWarnings("unchecked")
    static <T> T get(Object target, String name) throws IllegalAccessException {
        return (T) field(target, name).orElseThrow(() -> missing(name)).get(target);
    }

    static void set(Object target, String name, Object value) throws IllegalAccessException {
        field(target, name).orElseThrow(() -> missing(name)).set(target, value);
    }

    static Object call(Object target, String name, Object... arguments) throws Throwable {
        Method method = find(target, type -> Stream.of(type.getDeclaredMethods())
                        .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length))
                .orElseThrow(() -> missing(name));
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException error) {
            throw error.getCause();
        }
    }

    private static Optional<Field> field(Object target, String name) {
        return find(target, type -> Stream.of(type.getDeclaredFields()).filter(each -> each.getName().equals(name)));
    }

    /** The last one is that of the library, because a project's subclass can use the same name. */
    private static <T extends AccessibleObject> Optional<T> find(Object target, Function<Class<?>, Stream<T>> of) {
        Optional<T> member = hierarchy(target.getClass()).flatMap(of).reduce((first, second) -> second);
        member.ifPresent(each -> each.setAccessible(true));
        return member;
    }

    static Stream<Class<?>> hierarchy(Class<?> type) {
        return Stream.iterate(type, Objects::nonNull, Class::getSuperclass);
    }

    private static RuntimeException missing(String name) {
        return Switch.refusal("this release of Spring or Testcontainers, which has no " + name);
    }
}
