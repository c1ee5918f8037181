package ottla.spring;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import ottla.Ottla;
import ottla.Overlaps;

/**
 * Runs the broker of a test class that has no Spring context. It is a condition, like Spring's class of this name,
 * because static fields of the test can need the broker before any callback runs.
 */
public final class EmbeddedKafkaCondition implements ExecutionCondition, BeforeEachCallback,
        AfterTestExecutionCallback, AfterEachCallback, AfterAllCallback, InvocationInterceptor, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(EmbeddedKafkaCondition.class);
    private static final ThreadLocal<Started> CURRENT = new ThreadLocal<>();

    /** From 5.13 on, JUnit closes it also if another condition disables the class; before, it ends with the JVM. */
    private record Started(OttlaKafkaBroker broker, EmbeddedKafka annotation, String owner) implements AutoCloseable {
        @Override
        public void close() {
            broker.destroy();
        }
    }

    /** The broker of the test class that runs in this thread; null in a test with a Spring context. */
    public static EmbeddedKafkaBroker getBroker() {
        // As an Object, because the JVM would load the class to verify this one, before Spring's version is checked.
        Object broker = CURRENT.get() == null ? null : CURRENT.get().broker();
        return (EmbeddedKafkaBroker) broker;
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getElement().orElse(null) instanceof Class<?> test) {
            EmbeddedKafka annotation = AnnotatedElementUtils.findMergedAnnotation(test, EmbeddedKafka.class);
            if (annotation != null) {
                // For OttlaExtension, which cannot load the annotation without Spring.
                context.getStore(ExtensionContext.Namespace.create(Ottla.class)).put("embedded", true);
            }
            if (hasSpringContext(context)) {
                context.getStore(NAMESPACE).put(RunningClass.class, RunningClass.begin(context));
            }
            Started outer = started(context);
            boolean isNew = annotation != null && (outer == null || !outer.annotation().equals(annotation));
            if (isNew && !hasSpringContext(context)) {
                if (annotation.serviceConnection()) {
                    Warnings.warn("serviceConnection of @EmbeddedKafka has no effect without a Spring context");
                }
                OttlaKafkaBroker broker = AnnotatedBroker.start(annotation, UnaryOperator.identity(), null);
                context.getStore(NAMESPACE).put(Started.class, new Started(broker, annotation, context.getUniqueId()));
                CURRENT.set(started(context));
            }
        }
        return ConditionEvaluationResult.enabled("Ottla disables no test");
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        ottlaOf(context).ifPresent(ottla -> {
            ottla.checkAlive();
            Overlaps overlaps = Overlaps.of(ottla);
            overlaps.begin(context.getUniqueId());
            context.getStore(NAMESPACE).put(Overlaps.class, overlaps);
        });
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        ottlaOf(context).ifPresent(ottla -> ottla.report(context.getExecutionException().orElse(null)));
    }

    /** Checks the reads of the method. In {@link #afterEach}, Spring may have closed the context already. */
    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        Optional<Ottla> broker = ottlaOf(context);
        AutoCloseable check = () -> broker.ifPresent(ottla -> ottla.report(null));
        // Unlike finally, this keeps the method's own failure.
        try (check) {
            method.proceed();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Overlaps overlaps = context.getStore(NAMESPACE).remove(Overlaps.class, Overlaps.class);
        // No failure, because the other tests of an application may not use Kafka.
        if (overlaps != null && overlaps.end(context.getUniqueId())) {
            Warnings.warn(context.getRequiredTestClass().getName() + "." + context.getRequiredTestMethod().getName()
                    + " shares its broker with a parallel test, and clear, reset or restore has removed the records"
                    + " of both; use @Execution(SAME_THREAD) or a @ResourceLock");
        }
    }

    private static Optional<Ottla> ottlaOf(ExtensionContext context) {
        if (started(context) != null) {
            return started(context).broker().running();
        }
        return hasSpringContext(context) ? ofSpringContext(context) : Optional.empty();
    }

    private static Optional<Ottla> ofSpringContext(ExtensionContext context) {
        try {
            ApplicationContext beans = SpringExtension.getApplicationContext(context);
            return Optional.of(beans.getBean(BrokerCustomizer.BEAN_NAME, Ottla.class));
        } catch (IllegalStateException | NoSuchBeanDefinitionException error) {
            // The test has closed its context, or a nested class has one without a broker.
            return Optional.empty();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Started started = started(context);
        if (started != null && started.owner().equals(context.getUniqueId())) {
            CURRENT.set(context.getParent().map(EmbeddedKafkaCondition::started).orElse(null));
            started.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == Ottla.class || type == EmbeddedKafkaBroker.class || type == OttlaKafkaBroker.class)
                && started(context) != null;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        OttlaKafkaBroker broker = started(context).broker();
        return parameter.getParameter().getType() == Ottla.class ? broker.ottla() : broker;
    }

    /** The store also has the values of enclosing classes. */
    private static Started started(ExtensionContext context) {
        return context.getStore(NAMESPACE).get(Started.class, Started.class);
    }

    private static boolean hasSpringContext(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class).stream()
                        .flatMap(each -> Stream.of(each.value()))
                        .anyMatch(SpringExtension.class::isAssignableFrom)
                || context.getParent().filter(EmbeddedKafkaCondition::hasSpringContext).isPresent();
    }
}
