package ottla.spring;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.BootstrapUtils;

/** A test class with a Spring context, until JUnit closes its store. Before 5.13, that needs a CloseableResource. */
@SuppressWarnings("deprecation")
record RunningClass(Class<?> type, String path) implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    private static final List<RunningClass> ALL = new CopyOnWriteArrayList<>();

    static RunningClass begin(ExtensionContext context) {
        RunningClass begun = new RunningClass(context.getRequiredTestClass(), context.getUniqueId() + "/");
        ALL.add(begun);
        return begun;
    }

    /** The name of a class that has the cached context, and runs beside that of the starting one, which can be null. */
    static Optional<String> userOf(CachedContext cached, CachedContext starting) {
        Class<?> starter = starting == null ? null : starting.configuration().getTestClass();
        return ALL.stream()
                .filter(each -> ALL.stream().noneMatch(own -> own.type == starter && own.isNestedWith(each)))
                .filter(each -> cached.configuration().equals(
                        BootstrapUtils.resolveTestContextBootstrapper(each.type).buildMergedContextConfiguration()))
                .map(each -> each.type.getName())
                .findFirst();
    }

    private boolean isNestedWith(RunningClass other) {
        return path.startsWith(other.path) || other.path.startsWith(path);
    }

    @Override
    public void close() {
        ALL.remove(this);
    }
}
