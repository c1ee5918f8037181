package ottla.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.aot.DisabledInAotMode;

/**
 * Replaces Spring's annotation of this name: only the import changes. Tests get an {@code EmbeddedKafkaBroker} and an
 * {@link ottla.Ottla}, as beans or, without a Spring context, as parameters.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@DisabledInAotMode
@ExtendWith(EmbeddedKafkaCondition.class)
public @interface EmbeddedKafka {
    @AliasFor("count")
    int value() default 1;

    /** The number of brokers. */
    @AliasFor("value")
    int count() default 1;

    /** One for each broker, and 0 is a free port. An earlier context that has them is closed. */
    int[] ports() default {0};

    /** Of each topic. */
    int partitions() default 2;

    /** Topics to create. Here and in the broker properties, a Spring context resolves placeholders. */
    String[] topics() default {};

    /** Broker configs as {@code name=value}. They take precedence over {@link #brokerPropertiesLocation}. */
    String[] brokerProperties() default {};

    /** A properties file as a Spring resource, such as {@code classpath:broker.properties}. */
    String brokerPropertiesLocation() default "";

    /** The system property that gets the addresses, besides {@code spring.embedded.kafka.brokers}. */
    String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

    /** Starts a schema registry. Its URL is in the property {@code spring.kafka.properties.schema.registry.url}. */
    boolean schemaRegistry() default false;

    /**
     * Adds Spring Boot's bean {@code KafkaConnectionDetails}, as {@code @ServiceConnection} does for a container. It
     * applies to the clients that Spring Boot configures, not to those that the application builds from properties.
     */
    boolean serviceConnection() default false;

    /** Seconds that the creation of topics may take. */
    int adminTimeout() default 10;

    /** Has no effect, as with Spring's broker in KRaft mode. */
    boolean controlledShutdown() default false;

    /** This and the following attributes of Spring Kafka 3 have no effect: there is no ZooKeeper. */
    boolean kraft() default true;

    int zookeeperPort() default 0;

    int zkConnectionTimeout() default 0;

    int zkSessionTimeout() default 0;
}
