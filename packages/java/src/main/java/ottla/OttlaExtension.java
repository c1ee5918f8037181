package ottla;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A broker for JUnit 5, which tests get as a parameter of the type {@link Ottla}.
 *
 * <p>With {@code @ExtendWith} on a class, or in a static field with {@code @RegisterExtension}, the tests of the class
 * share a broker. After each test it returns to its state before the test, so what {@code @BeforeAll} has created
 * stays. In an instance field, each test has its own broker, as parallel tests need.
 */
public final class OttlaExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final OttlaBuilder options;
    private final boolean restores;
    private Ottla broker;
    private Ottla.Snapshot beforeTests;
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
        }
        // A nested class can have its own @BeforeAll.
        beforeTests = null;
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        if (owner == null) {
            owner = context;
        } else if (restores && beforeTests == null) {
            beforeTests = broker().snapshot();
        }
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        if (beforeTests != null) {
            broker.restore(beforeTests);
        }
        afterAll(context);
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (owner != context) {
            return;
        }
        if (broker != null) {
            broker.close();
        }
        broker = null;
        beforeTests = null;
        owner = null;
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
