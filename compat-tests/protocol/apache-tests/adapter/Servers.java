package adapter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.File;
import java.net.InetAddress;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.*;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.metadata.util.BatchFileWriter;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.*;
import org.apache.kafka.server.common.*;

/** What tests ask of a broker or controller object, answered from the node's files and sockets. */
@SuppressWarnings("unchecked")
final class Servers {
    private final Node node;
    private BootstrapMetadata bootstrap;

    Servers(Node node) { this.node = node; }

    private MetadataImage image() throws Exception { return node.metadata.image(); }

    Facade shared() {
        return Facade.of("servers", a -> this).on("metaPropsEnsemble", a -> node.folders).on("stopForBroker stopForController", a -> null)
            .on("loader", a -> node.running() ? Facade.of("lastAppliedOffset", b -> image().offset()) : null);
    }

    private Facade server(Object shared) {
        Facade.Answer port = a -> node.boundPort(((ListenerName) a[0]).value().toUpperCase());
        Facade sockets = Facade.of("boundPort", port).on("config", a -> node.currentConfig())
            .on("connectionCount", a -> Sockets.of(node.process).acceptedConnections())
            .on("connectionQuotas", a -> Facade.of("connectionRateForIp", b -> connectionRate((InetAddress) b[0])));
        return Facade.of("sharedServer", a -> shared).on("config", a -> node.currentConfig()).on("clusterId", a -> node.folders.clusterId().get())
            .on("boundPort", port).on("socketServer", a -> sockets)
            .on("metadataCache", a -> node.metadata.cache()).on("authorizer", a -> authorizer()).on("authorizerPlugin", a -> authorizerPlugin())
            .on("credentialProvider", a -> credentials()).on("tokenCache", a -> tokens())
            .on("awaitShutdown", a -> null).on("shutdown", a -> {
                node.stop(Runner.tearingDown || Thread.currentThread().getName().startsWith("kafka-cluster-test-kit-"));
                return null;
            });
    }

    private int connectionRate(InetAddress address) throws Exception {
        for (String name : Arrays.asList(address.getHostAddress(), null)) {
            var quotas = image().clientQuotas().entities().get(new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.IP, name)));
            if (quotas != null) return (int) quotas.toDescribeValues().get(0).value();
        }
        return Integer.MAX_VALUE;
    }

    /** The test kit passes the features in memory; a process reads them from a file. Unreleased metadata versions are lowered. */
    private synchronized void start() throws Exception {
        if (bootstrap != null) {
            Path file = Path.of(node.config.metadataLogDir(), "bootstrap.checkpoint");
            Files.deleteIfExists(file);
            try (var writer = BatchFileWriter.open(file)) {
                for (var record : bootstrap.records()) {
                    if (record.message() instanceof FeatureLevelRecord feature && feature.name().equals(MetadataVersion.FEATURE_NAME)) {
                        short level = (short) Math.min(feature.featureLevel(), MetadataVersion.LATEST_PRODUCTION.featureLevel());
                        record = new ApiMessageAndVersion(feature.duplicate().setFeatureLevel(level), record.version());
                    }
                    writer.append(record);
                }
            }
            bootstrap = null;
        }
        node.start();
    }

    Facade controller(Object shared, Object bootstrap) {
        this.bootstrap = (BootstrapMetadata) bootstrap;
        var firstPort = new CompletableFuture<Integer>();
        Facade controller = Facade.of("isActive", a -> node.running())
            .on("waitForReadyBrokers", a -> {
                node.await(() -> image().cluster().brokers().values().stream().filter(b -> !b.fenced()).count() >= (int) a[0]);
                return completedFuture(null);
            })
            .on("findAllTopicIds", a -> completedFuture(new HashMap<>(image().topics().topicNameToIdView())))
            .on("findTopicIds", a -> {
                var ids = new HashMap<String, ResultOrError<Uuid>>();
                image().topics().topicNameToIdView().forEach((name, id) -> ids.put(name, new ResultOrError<>(id)));
                return completedFuture(ids);
            });
        Facade log = Facade.of("endOffset", a -> new LogOffsetMetadata(image().offset() + 1));
        return server(shared).on("socketServerFirstBoundPortFuture", a -> firstPort).on("controller", a -> controller)
            .on("raftManager", a -> Facade.of("raftLog replicatedLog", b -> log))
            .on("startup", a -> {
                firstPort.complete(node.ports().values().iterator().next());
                start();
                node.awaitStart(node::listens);
                return null;
            });
    }

    Facade broker(Object shared) {
        Facade logs = Facade.of("getLog", a -> log((TopicPartition) a[0], a.length > 1 && (boolean) a[1]))
            .on("liveLogDirs", a -> scala.jdk.javaapi.CollectionConverters.asScala(node.logDirs()).toList());
        Facade replicas = Facade.of("onlinePartition", a -> partition((TopicPartition) a[0])).on("logManager", a -> logs)
            .on("localLog getLog", a -> log((TopicPartition) a[0], false)).on("localLogOrException", a -> log((TopicPartition) a[0], false).get())
            .on("metadataCache", a -> node.metadata.cache());
        Facade apis = server(shared).on("brokerId", a -> node.id).on("quotas", a -> new Quotas(node).managers()).on("isConsumerGroupProtocolEnabled", a ->
            node.settings.getOrDefault("group.coordinator.rebalance.protocols", "consumer").contains("consumer")
                && image().features().finalizedVersions().containsKey("group.version"));
        var offsetsTopic = new Properties();
        offsetsTopic.putAll(Map.of("cleanup.policy", "compact", "compression.type", "producer",
            "segment.bytes", node.settings.getOrDefault("offsets.topic.segment.bytes", "104857600")));
        return server(shared).on("logManager", a -> logs).on("replicaManager", a -> replicas).on("dataPlaneRequestProcessor", a -> apis)
            .on("metrics", a -> Quotas.metrics())
            .on("lifecycleManager", a -> Facade.of("initialUnfenceFuture", b -> completedFuture(null)))
            .on("groupCoordinator", a -> Facade.of("groupMetadataTopicConfigs", b -> offsetsTopic))
            .on("isShutdown", a -> !node.running()).on("brokerState", a -> node.running() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING)
            .on("startup", a -> {
                long before = node.running() ? -1 : image().cluster().brokerEpoch(node.id);
                start();
                node.awaitStart(() -> {
                    BrokerRegistration self = image().cluster().broker(node.id);
                    return self != null && self.epoch() > before && !self.fenced() && node.listens();
                });
                return null;
            });
    }

    private Optional<Object> log(TopicPartition partition, boolean future) throws Exception {
        for (File parent : node.logDirs()) {
            File[] found = parent.listFiles((d, n) -> future ? n.startsWith(partition + ".") && n.endsWith("-future") : n.equals(partition.toString()));
            File dir;
            if (found != null && found.length > 0) dir = found[0];
            // With one log directory, Ottla creates the folder of a partition with its first record.
            else if (!future && node.logDirs().size() == 1 && partition(partition).isPresent()) dir = new File(parent, partition.toString());
            else continue;
            return Optional.of(Facade.of("dir", a -> dir).on("parentDir", a -> parent.getPath())
                .on("logEndOffset", a -> Metadata.batches(dir).stream().mapToLong(Metadata::lastOffset).max().orElse(-1) + 1)
                .on("logStartOffset", a -> logStartOffset(partition))
                .as(Facade.find("kafka.log.UnifiedLog", "org.apache.kafka.storage.internals.log.UnifiedLog")));
        }
        return Optional.empty();
    }

    private long logStartOffset(TopicPartition partition) throws Exception {
        if (node.port("PLAINTEXT") == 0) throw Facade.internals("UnifiedLog.logStartOffset");
        var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(
            new ListOffsetsRequestData.ListOffsetsPartition().setPartitionIndex(partition.partition()).setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP)));
        var request = ListOffsetsRequest.Builder.forReplica((short) 7, ListOffsetsRequest.DEBUGGING_REPLICA_ID).setTargetTimes(List.of(topic)).build();
        return ((ListOffsetsResponse) Wire.ask(node.port("PLAINTEXT"), request)).topics().get(0).partitions().get(0).offset();
    }

    private Optional<Object> partition(TopicPartition partition) throws Exception {
        var topic = image().topics().getTopic(partition.topic());
        PartitionRegistration state = topic == null ? null : topic.partitions().get(partition.partition());
        if (state == null || !Replicas.contains(state.replicas, node.id)) return Optional.empty();
        return Optional.of(Facade.of("leaderLogIfLocal", a -> node.running() && state.leader == node.id ? log(partition, false) : Optional.empty())
            .on("leaderReplicaIdOpt", a -> Optional.of(state.leader))
            .on("log", a -> log(partition, false)).on("getLeaderEpoch", a -> state.leaderEpoch).as(kafka.cluster.Partition.class));
    }

    private CredentialProvider credentials() throws Exception {
        var provider = new CredentialProvider(ScramMechanism.mechanismNames(), tokens());
        CredentialCache cache = provider.credentialCache;
        image().scram().mechanisms().forEach((mechanism, users) -> users.forEach((user, c) -> cache.cache(mechanism.mechanismName(), ScramCredential.class)
            .put(user, new ScramCredential(c.salt(), c.storedKey(), c.serverKey(), c.iterations()))));
        return provider;
    }

    private DelegationTokenCache tokens() throws Exception {
        var cache = new DelegationTokenCache(ScramMechanism.mechanismNames());
        image().delegationTokens().tokens().forEach((id, token) -> cache.addToken(id, token.tokenInformation()));
        return cache;
    }

    private Optional<Object> authorizerPlugin() throws Exception {
        if (authorizer().isEmpty()) return Optional.empty();
        var constructor = Facade.find("org.apache.kafka.common.internals.Plugin").getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return Optional.of(constructor.newInstance(authorizer().get(), null));
    }

    private Optional<Object> authorizer() throws Exception {
        if (node.settings.getOrDefault("authorizer.class.name", "").isEmpty()) return Optional.empty();
        return Optional.of(Facade.of("acls", a -> image().acls().acls().values().stream().map(acl -> acl.toBinding()).filter(((AclBindingFilter) a[0])::matches).toList())
            .on("createAcls", a -> {
                var creations = ((List<AclBinding>) a[1]).stream().map(CreateAclsRequest::aclCreation).toList();
                change(new CreateAclsRequest.Builder(new CreateAclsRequestData().setCreations(creations)).build());
                return Collections.nCopies(creations.size(), completedFuture(AclCreateResult.SUCCESS));
            })
            .on("deleteAcls", a -> {
                var filters = ((List<AclBindingFilter>) a[1]).stream().map(DeleteAclsRequest::deleteAclsFilter).toList();
                change(new DeleteAclsRequest.Builder(new DeleteAclsRequestData().setFilters(filters)).build());
                return Collections.nCopies(filters.size(), completedFuture(new AclDeleteResult(List.of())));
            }).as(Authorizer.class));
    }

    /** Changes ACLs at the controller, and waits until every broker has the change. */
    private void change(AbstractRequest request) throws Exception {
        var errors = Wire.ask(node.ports.values().iterator().next(), request).errorCounts().keySet();
        if (errors.stream().anyMatch(error -> error.code() != 0)) throw Facade.internals("the authorizer object (over the wire: " + errors + ")");
        long offset = image().offset();
        for (Node other : Node.all) if (other.running()) other.await(() -> other.metadata.image().offset() >= offset);
    }
}
