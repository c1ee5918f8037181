package ottla.spring;

import java.util.List;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Spring loads this for every test, also without spring-kafka-test, so it loads no class of that. */
final class BrokerCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        GlobalState.checkNotFailed();
        EmbeddedKafka annotation = TestContextAnnotationUtils.findMergedAnnotation(test, EmbeddedKafka.class);
        if (annotation != null) {
            return new BrokerCustomizer(annotation);
        }
        return GlobalState.running == null ? null : new GlobalCustomizer(GlobalState.running);
    }
}
