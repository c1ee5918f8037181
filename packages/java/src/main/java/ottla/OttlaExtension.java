package ottla;

import com.grack.nanojson.JsonObject;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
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
    /** The running classes that share the broker, by id. It ends with the last one, or else with its test. */
    private final Map<String, ExtensionContext> classes = new ConcurrentHashMap<>();
    private final Overlaps overlaps = new Overlaps();
    /** That of the invocation which has begun last in a thread. */
    private final ThreadLocal<InvocationSetup> setup = new ThreadLocal<>();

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
            broker.setGate(this::pass);
        }
        return broker;
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        if (classes.isEmpty() && restores) {
            state = new SharedState(this::broker, context.getUniqueId());
            ClassInvocations.EXTENSIONS.add(this);
        }
        classes.put(context.getUniqueId(), context);
    }

    /** Precedes the setup of an invocation of a parameterized class, in the same thread. */
    void beginInvocation(String id, boolean isParallel) {
        ExtensionContext testClass = classes.get(SharedState.parentOf(id));
        InvocationSetup begun = testClass == null ? null : InvocationSetup.of(id, testClass.getRequiredTestClass());
        if (begun == null || begun.methods().isEmpty()) {
            return;
        }
        setup.set(begun);
        if (!isParallel && begun.canOwnBroker(testClass)) {
            inTurn(begun, () -> null);
        } else {
            System.getLogger("ottla").log(System.Logger.Level.WARNING, "what Kafka clients write in the setup of "
                    + testClass.getDisplayName() + " reaches other invocations; use Ottla's methods or @BeforeEach");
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
        if (broker != null) {
            broker.checkAlive();
        }
        if (state == null) {
            overlaps.begin(context.getUniqueId());
        } else {
            turn.lock();
            beforeTest = state.use(classOf(context).getUniqueId());
            broker().clearRequests();
        }
        if (broker != null) {
            String method = context.getRequiredTestMethod().getName();
            TestNames.unfollow(broker);
            broker.nameTest(context.getRequiredTestClass().getName() + "." + method);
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
            try {
                if (overlaps.end(context.getUniqueId())) {
                    throw new IllegalStateException("parallel tests with keepingState() share their records, so they"
                            + " cannot clear, reset or restore the broker;"
                            + " use @Execution(SAME_THREAD) or a @ResourceLock");
                }
            } finally {
                closeIfUnused();
            }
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
        ClassInvocations.EXTENSIONS.remove(this);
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

    /** Each call in the setup of an invocation takes a turn, and gets the state of that invocation. */
    private JsonObject pass(String operation, Supplier<JsonObject> call) {
        overlaps.note(operation);
        InvocationSetup begun = setup.get();
        return begun == null || turn.isHeldByCurrentThread() || !begun.isRunning() ? call.get() : inTurn(begun, call);
    }

    private <T> T inTurn(InvocationSetup invocation, Supplier<T> work) {
        turn.lock();
        try {
            state.change(invocation.id());
            return work.get();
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
