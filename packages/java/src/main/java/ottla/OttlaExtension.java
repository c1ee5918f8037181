package ottla;

import java.lang.reflect.Method;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * A broker for JUnit 5, which tests get as a parameter of the type {@link Ottla}.
 *
 * <p>With {@code @ExtendWith} on a class, or in a static field with {@code @RegisterExtension}, the tests of the class
 * share a broker. After each test it returns to its state before the test, so what {@code @BeforeAll} has created
 * stays. In an instance field, each test has its own broker, so tests can run in parallel.
 */
public final class OttlaExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback,
        InvocationInterceptor, ParameterResolver {
    private final OttlaBuilder options;
    private final boolean restores;
    /** Parallel tests that share the broker run one after the other, or they would see each other's records. */
    private final ReentrantLock turn = new ReentrantLock();
    private volatile Ottla broker;
    /** Null unless several tests share the broker and it is restored between them. */
    private volatile SharedState state;
    private Ottla.Snapshot beforeTest;
    /** The outermost class or test that uses this extension. The broker ends with it. */
    private ExtensionContext owner;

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
        if (owner == null) {
            owner = context;
            state = restores ? new SharedState(this::broker, context) : null;
        }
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
        synchronized (this) {
            if (owner == null) {
                owner = context;
            }
        }
        if (state != null) {
            turn.lock();
            beforeTest = state.use(classOf(context));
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
            afterAll(context);
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (owner != context) {
            return;
        }
        Ottla started = broker;
        broker = null;
        state = null;
        beforeTest = null;
        owner = null;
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
                state.change(context);
            }
            method.proceed();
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
        return broker();
    }
}
