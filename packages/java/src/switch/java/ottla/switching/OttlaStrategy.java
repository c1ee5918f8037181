package ottla.switching;

import com.github.dockerjava.api.DockerClient;
import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;
import ottla.ContainerBrokers;
import ottla.ContainerServer;

/** Gives Testcontainers Ottla's server as its engine. It is not for use in tests. */
// getClient() of the superclass is deprecated.
@SuppressWarnings("deprecation")
public final class OttlaStrategy extends DockerClientProviderStrategy {
    private static ContainerServer server;

    private DockerClient client;

    /** Testcontainers creates all strategies before it reads its settings. */
    public OttlaStrategy() throws IllegalAccessException {
        if (Switch.isOn()) {
            EngineSettings.hide();
        }
    }

    static synchronized ContainerServer server() {
        if (server == null) {
            server = ContainerServer.open(EngineSettings.variables());
        }
        return server;
    }

    /** An exception of a later step would only make Testcontainers try the next strategy, and so Apache Kafka. */
    @Override
    protected boolean isApplicable() {
        if (Switch.isOn()) {
            getDockerClient().infoCmd().exec();
        }
        return Switch.isOn();
    }

    @Override
    protected int getPriority() {
        return Integer.MAX_VALUE;
    }

    /** The user's file also applies to projects without the switch. */
    @Override
    protected boolean isPersistable() {
        return false;
    }

    @Override
    public String getDescription() {
        return "ottla-switch: Kafka's containers are Ottla; " + Switch.WAY_BACK;
    }

    @Override
    public TransportConfig getTransportConfig() {
        return TransportConfig.builder().dockerHost(server().dockerHost()).build();
    }

    @Override
    public synchronized DockerClient getDockerClient() {
        if (client == null) {
            client = ContainerBrokers.watch(super.getDockerClient());
        }
        return client;
    }

    /** The server publishes ports on loopback, also if the JVM is in a container. */
    @Override
    public String getDockerHostIpAddress() {
        return "localhost";
    }
}
