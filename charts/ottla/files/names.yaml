# The names of values, for templates/_unknown.tpl. values.schema.json cannot say what to write instead of a name that it refuses.

# Those of values.yaml, which templates cannot read. Other charts have their own names in `global`.
own: >-
  global replicaCount image.registry image.repository image.tag image.digest image.pullPolicy image.pullSecrets
  nameOverride fullnameOverride clusterDomain commonLabels commonAnnotations overrideConfiguration extraEnvVars extraEnvVarsSecret
  extraVolumes extraVolumeMounts listeners.client.protocol tls.existingSecret tls.sslClientAuth
  sasl.existingSecret sasl.enabledMechanisms sasl.client.users authorization.enabled authorization.superUsers
  provisioning.enabled provisioning.topics schemaRegistry.enabled console.enabled console.origin proxy.enabled tieredStorage.location
  service.type service.nodePorts.client service.nodePorts.external service.annotations
  externalAccess.enabled externalAccess.service.type externalAccess.service.nodePorts externalAccess.service.domain
  externalAccess.service.loadBalancerNames externalAccess.service.annotations
  metrics.serviceMonitor.enabled metrics.serviceMonitor.interval metrics.serviceMonitor.labels
  metrics.serviceMonitor.existingSecret
  persistence.enabled persistence.size persistence.storageClass resources pdb.create updateStrategy.type
  podAntiAffinityPreset affinity brokerRackAssignment terminationGracePeriodSeconds podSecurityContext containerSecurityContext
  serviceAccount.name priorityClassName podAnnotations podLabels nodeSelector tolerations

# Bitnami's names for values of this chart. They are accepted if both have the same value.
renamed:
  ^controller\.: ''
  ^externalAccess\.controller\.: externalAccess.
  ^(controller\.)?(extraConfigYaml|configurationOverrides)$: overrideConfiguration
  ^topics$: provisioning.topics
  ^serviceMonitor\.: metrics.serviceMonitor.

# Bitnami's sections whose entries are judged one by one.
sections: controller|kraft|auth|auth\.(sasl|tls)|listeners\..*|service\.ports|serviceMonitor|externalAccess\.controller|externalAccess\.service\.ports

# The first rule whose `names` match applies. It accepts a value that matches `accept`, ignoring case, where PROTOCOL is that of
# the clients. The value of a section is its entry `enabled`, or the one that `switch` names. Empty values are always accepted.
rules:
  - names: enabled
    accept: 'true'
    advice: make it the `condition` of this dependency in your Chart.yaml
  - names: kraft\.enabled
    accept: 'true'
    advice: remove it. The nodes hold the metadata themselves, as with KRaft
  - names: zookeeper.*|externalZookeeper
    accept: 'false'
    advice: remove it. Ottla needs no ZooKeeper
  - names: broker
    switch: replicaCount
    accept: '0'
    advice: remove it, and write its entries at the top level. replicaCount counts all nodes; each is a broker
  - names: controllerOnly
    accept: 'false'
    advice: remove it. Each node is a broker
  - names: kraft\.clusterId
    advice: remove it. The cluster chooses its id
  - names: listeners\.(controller|interbroker|external)\.protocol
    accept: PROTOCOL
    advice: remove it. All listeners have the protocol in listeners.client.protocol
  - names: auth\.(client|interBroker|externalClient)Protocol
    accept: PROTOCOL
    advice: remove it, and write listeners.client.protocol as PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. All listeners have that
  - names: listeners\.client\.(containerPort|port|name)|service\.(port|ports\.client)
    accept: 9092|CLIENT
    advice: &ports remove it. The listeners are CLIENT on 9092, CONTROLLER on 9093, INTERNAL on 9094 and EXTERNAL on 9095
  - names: listeners\.controller\.(containerPort|port|name)|service\.ports\.controller
    accept: 9093|CONTROLLER
    advice: *ports
  - names: listeners\.interbroker\.(containerPort|port|name)|service\.ports\.(interbroker|internal)
    accept: 9094|INTERNAL
    advice: *ports
  - names: listeners\.external\.(containerPort|port|name)|(externalAccess\.)?service\.ports\.external
    accept: 9095|EXTERNAL
    advice: *ports
  - names: listeners\..*\.sslClientAuth
    advice: write tls.sslClientAuth instead
  - names: (listeners\.)?advertisedListeners|listeners\.(extraListeners|overrideListeners|securityProtocolMap)
    advice: remove it. Each node advertises the name of its pod; for clients outside the cluster, write externalAccess
  - names: externalAccess\.(autoDiscovery|broker)
    accept: 'false'
    advice: remove it, and list the addresses of all nodes in externalAccess.service.nodePorts or loadBalancerNames
  - names: allowPlaintextListener
    accept: 'true'
    advice: remove it, and write listeners.client.protocol
  - names: sasl\.(interBroker|controller)Mechanism|auth\.sasl\.interBrokerMechanism
    accept: PLAIN
    advice: remove it. The nodes sign in with PLAIN
  - names: (auth\.)?tls\..*
    accept: 'false'
    advice: remove it. For TLS, write tls.existingSecret, a Secret with tls.crt, tls.key and ca.crt in PEM
  - names: (auth|sasl)\..*
    accept: 'false'
    advice: remove it. For SASL, write sasl.client.users, and put the passwords into the Secret sasl.existingSecret
  - names: authorizerClassName|superUsers
    advice: remove it. For ACLs, write authorization.enabled and authorization.superUsers
  - names: (extraC|c|secretC)onfig|existing(Configmap|SecretConfig)
    advice: 'write each config as `name: value` in overrideConfiguration instead'
  - names: autoCreateTopicsEnable|deleteTopicEnable
    accept: 'true'
    isConfig: true
  - names: (num|socket|offsetsTopic|transactionStateLog|log(Flush|Segment))[A-Z].*|logRetention(Bytes|Hours|CheckIntervalMs)|defaultReplicationFactor|allowEveryoneIfNoAclFound
    isConfig: true
  - names: maxMessageBytes
    advice: write message.max.bytes in overrideConfiguration instead
  - names: provisioning\.(numPartitions|replicationFactor)
    advice: remove it, and write partitions and replicationFactor in each of provisioning.topics
  - names: heapOpts|resourcesPreset
    advice: remove it. There is no JVM; write resources to limit the memory
  - names: metrics\.(jmx|kafka)
    accept: 'false'
    advice: remove it. Each node serves the metrics of both exporters on port 9404; see metrics.serviceMonitor.enabled
  - names: serviceAccount\.create|rbac
    switch: create
    accept: 'false'
    advice: remove it. The pods need no rights in Kubernetes; serviceAccount.name chooses an existing account
  - names: logPersistence|volumePermissions|networkPolicy|diagnosticMode|serviceBindings|metrics\.prometheusRule
    accept: 'false'
    advice: remove it. This chart has nothing like it
  - names: brokerRackAwareness
    accept: 'false'
    advice: 'write brokerRackAssignment: zone instead'
  - names: persistence\.existingClaim
    advice: remove it. Each node gets a new, empty volume; `ottla clone` copies the data of Apache Kafka
  - names: extraDeploy
    advice: remove it, and apply these objects with kubectl or from a chart that includes this one
