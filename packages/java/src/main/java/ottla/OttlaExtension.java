package ottla;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A broker for JUnit 5, which tests get as a parameter of the type {@link Ottla}.
 *
 * <p>With {@code @ExtendWith} on a class, or in a static field with {@code @RegisterExtension}, the tests of the class
 * share a broker. After each test it returns to its state before the test, so what {@code @BeforeAll} has created
 * stays. In an instance field, each test has its own broker, so tests can run in parallel.
 */
public final class OttlaExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback,
        InvocationInterceptor, ParameterResolver, TestInstancePreDestroyCallback {
    private final OttlaBuilder options;
    private final boolean restores;
    /** Parallel tests that share the broker run one after the other, or they would see each other's records. */
    private final ReentrantLock turn = new ReentrantLock();
    private volatile Ottla broker;
    /** Null unless several tests share the broker and it is restored between them. */
    private volatile SharedState state;
    private Ottla.Snapshot beforeTest;
    /** The ids of the running classes that share the broker. It ends with the last one, or else with its test. */
    private final Set<String> classes = ConcurrentHashMap.newKeySet();

    public OttlaExtension() {
        this(Ottla.builder());
    }

    public OttlaExtension(OttlaBuilder options) {
        this(options, true);
    }

    private OttlaExtension(OttlaBuilder options, boolean restores) {
        this.options = options;
        this.restores = restores;
    }

    /** Returns an extension that changes nothing between tests, for an application that stays connected. */
    public OttlaExtension keepingState() {
        return new OttlaExtension(options, false);
    }

    /** Starts the broker on first use. */
    public synchronized Ottla broker() {
        if (broker == null) {
            broker = options.start();
        }
        return broker;
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        if (classes.isEmpty()) {
            state = restores ? new SharedState(this::broker, context.getUniqueId()) : null;
        }
        classes.add(context.getUniqueId());
    }

    @Override
    public void interceptBeforeAllMethod(
            Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        runForClass(method, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        runForClass(method, context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (state != null) {
            turn.lock();
            beforeTest = state.use(classOf(context).getUniqueId());
            broker().clearRequests();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            reportAndRestore(context);
        } finally {
            if (turn.isHeldByCurrentThread()) {
                turn.unlock();
            }
            closeIfUnused();
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        classes.remove(context.getUniqueId());
        closeIfUnused();
    }

    /** A disabled test has no other callback, and the initializer of a field may have started its broker. */
    @Override
    public void preDestroyTestInstance(ExtensionContext context) {
        closeIfUnused();
    }

    private synchronized void closeIfUnused() {
        if (!classes.isEmpty()) {
            return;
        }
        Ottla started = broker;
        broker = null;
        state = null;
        beforeTest = null;
        if (started != null) {
            started.close();
        }
    }

    private void reportAndRestore(ExtensionContext context) {
        try {
            if (broker != null) {
                broker.report(context.getExecutionException().orElse(null));
            }
        } finally {
            if (turn.isHeldByCurrentThread() && beforeTest != null) {
                broker.restore(beforeTest);
            }
        }
    }

    private void runForClass(Invocation<Void> method, ExtensionContext context) throws Throwable {
        turn.lock();
        try {
            if (state != null) {
                state.change(context.getUniqueId());
            }
            method.proceed();
        } finally {
            turn.unlock();
        }
    }

    /** JUnit lets no extension intercept the setup of an invocation, so that cannot wait for its turn. */
    private void beginInvocation(ExtensionContext context) {
        boolean isParallel = context.getConfigurationParameter("junit.jupiter.execution.parallel.enabled")
                .map(Boolean::parseBoolean).orElse(false);
        if (isParallel && context.getExecutionMode() == ExecutionMode.CONCURRENT) {
            System.getLogger("ottla").log(System.Logger.Level.WARNING,
                    "parallel invocations of a @ParameterizedClass mix their setup of the broker; use @BeforeEach");
            return;
        }
        turn.lock();
        try {
            state.change(context.getUniqueId());
        } finally {
            turn.unlock();
        }
    }

    /** A repeated or parameterized test has another context between itself and its class. */
    private static ExtensionContext classOf(ExtensionContext context) {
        return context.getTestMethod().isPresent() ? classOf(context.getParent().orElseThrow()) : context;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Ottla.class;
    }

    @Override
    public Ottla resolveParameter(ParameterContext parameter, ExtensionContext context) {
        // By name, and not by a callback for class templates, because JUnit before 5.13 has neither type.
        boolean isOfInvocation = Stream.of(parameter.getDeclaringExecutable().getAnnotations())
                .anyMatch(each -> each.annotationType().getName().endsWith("BeforeParameterizedClassInvocation"));
        if (isOfInvocation && state != null) {
            beginInvocation(context);
        }
        return broker();
    }
}
