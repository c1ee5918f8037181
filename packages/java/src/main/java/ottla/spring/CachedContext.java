package ottla.spring;

import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate;

/** An entry in Spring's cache of contexts. */
record CachedContext(MergedContextConfiguration configuration) {
    /** As {@code @DirtiesContext} does, so Spring creates the context again if a later class needs it. */
    void close() {
        new DefaultCacheAwareContextLoaderDelegate().closeContext(configuration, HierarchyMode.CURRENT_LEVEL);
    }
}
