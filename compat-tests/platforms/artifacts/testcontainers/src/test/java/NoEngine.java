import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;

/** Ends the search for an engine, also on a machine that has one. The check names it in a variable. */
public class NoEngine extends DockerClientProviderStrategy {
    @Override
    protected boolean isApplicable() {
        throw new IllegalStateException("there is no engine");
    }

    @Override
    public String getDescription() {
        return "none";
    }

    @Override
    public TransportConfig getTransportConfig() {
        throw new IllegalStateException("there is no engine");
    }
}
