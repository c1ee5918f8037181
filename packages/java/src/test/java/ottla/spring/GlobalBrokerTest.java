package ottla.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import ottla.Launch;
import ottla.Ottla;

class GlobalBrokerTest {
    private static final String ENABLED = "ottla.global.embedded.enabled";
    private static final String SERVERS = "spring.kafka.bootstrap-servers";

    static class Application {
        static int starts;

        Application() {
            starts++;
        }
    }

    @SpringJUnitConfig(Application.class)
    @DirtiesContext
    static class Unannotated {
        @Test
        void runs(@Autowired Environment values) {
            assertEquals(GlobalBroker.get().getBrokersAsString(), values.getProperty(SERVERS));
        }
    }

    @Test
    void aWrongParameterFailsTheRunAndStartsNoContext() {
        Application.starts = 0;
        for (String name : List.of("schema-registry", "schemaRegistry")) {
            var global = Map.of(ENABLED, "true", "ottla.global.embedded." + name, "yes");
            var error = assertThrows(IllegalStateException.class, () -> Launch.of(global, Unannotated.class));
            assertTrue(error.getMessage().contains(name));
        }
        assertEquals(0, Application.starts);
    }

    @Test
    void oneZeroGivesAllBrokersFreePorts() {
        var global = Map.of(ENABLED, "true", "spring.kafka.embedded.count", "2", "spring.kafka.embedded.ports", "0");
        assertEquals(new Launch(1, List.of()), Launch.of(global, Unannotated.class));
    }

    @SpringJUnitConfig
    @EmbeddedKafka(schemaRegistry = true)
    static class Cached {
        @Test
        void runs(@Autowired Ottla ottla) {
            assertEquals(ottla.bootstrapServers(), System.getProperty(SERVERS));
        }
    }

    @Test
    void aCachedContextDoesNotRedirectLaterClasses() {
        assertEquals(new Launch(2, List.of()), Launch.of(Map.of(ENABLED, "true"), Cached.class, Unannotated.class));
        assertNull(System.getProperty("spring.kafka.properties.schema.registry.url"));
    }

    static class Client implements DisposableBean {
        static boolean hasFlushed;

        @Override
        public void destroy() {
            GlobalBroker.get().ottla().produce("orders", "last");
            hasFlushed = true;
        }
    }

    @SpringJUnitConfig(Client.class)
    static class WithClient {
        @Test
        void runs() {}
    }

    @Test
    void contextsCloseBeforeTheBroker() {
        Launch.of(Map.of(ENABLED, "true"), WithClient.class);
        assertTrue(Client.hasFlushed);
    }

    @Test
    void aProjectCompilesAgainstItWithoutTheLauncherOfJUnit() {
        assertEquals(List.of(), List.of(GlobalBroker.class.getInterfaces()));
    }
}
