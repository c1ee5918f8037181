/** Tests that do not run, or that run with flags. Each is a regular expression for `Class#method`. */

export const leftOut: readonly { readonly why: string; readonly tests: readonly string[] }[] = [
  {
    why: 'they need the loggers of Java classes',
    tests: [
      'PlaintextAdminIntegrationTest#.*Log4jLogLevels.*',
      'ConfigCommandIntegrationTest#testBrokerLoggerConfigUpdate',
    ],
  },
  {
    why: 'they need a Java plug-in',
    tests: [
      'DynamicBrokerReconfigurationTest#test(MetricsReporterUpdate|ServersCanStartWith.*|UpdatesUsingConfigProvider)',
    ],
  },
  {
    why: 'they count the threads or acceptors of a broker in the JVM of the test',
    tests: ['DynamicBrokerReconfigurationTest#test(LogCleanerConfig|ReconfigureRemovedListener|ThreadPoolResize)'],
  },
  {
    why: 'they read a private field of a broker, or need several controllers',
    tests: ['BootstrapControllersIntegrationTest#testIncrementalAlterConfigs.*'],
  },
  {
    why: 'it expects the number of configs of Apache Kafka 4.3',
    tests: ['PlaintextAdminIntegrationTest#testDescribeAndAlterConfigs'],
  },
  {
    why: 'they expect that the first producer id is 0',
    tests: ['PlaintextAdminIntegrationTest#test(List|Describe)Transactions'],
  },
  {
    why: 'they read metrics or write metadata inside the JVM of the test',
    tests: [
      'ConfigCommandIntegrationTest#testUpdateBrokerConfigNotAffectedByInvalidConfig',
      '.*QuotaTest#testThrottledRequest',
      'ProduceRequestTest#testCorruptLz4ProduceRequest',
    ],
  },
  {
    why: 'they expect unstable versions of APIs or features, which the adapter turns off',
    tests: [
      'BootstrapControllersIntegrationTest#testDescribeFeatures.*',
      'SaslApiVersionsRequestTest#testApiVersionsRequest(BeforeSaslHandshakeRequest|WithUnsupportedVersion)',
    ],
  },
  {
    why: 'they expect error messages that Apache Kafka 4.4 has changed',
    tests: [
      'ConfigCommandIntegrationTest#testAlterStreamsGroup(HeartbeatInterval|NumOfStandbyReplicas|SessionTimeout)',
      'PlaintextAdminIntegrationTest#testIncrementalAlterAndDescribeGroupConfigs',
    ],
  },
  {
    why: 'it expects a heartbeat response without TaskOffsetIntervalMs, which Apache Kafka 4.4 sets',
    tests: ['StreamsGroupHeartbeatRequestTest#testFencedMemberCanRejoinWithEpochZero'],
  },
  {
    why: 'it expects a TLS alert for an untrusted client certificate, which Node cannot send (docs/operating/security.md)',
    tests: ['DynamicBrokerReconfigurationTest#testTrustStoreAlter'],
  },
  {
    why: 'they assume that less than a second passes, or Apache Kafka marks them as flaky',
    tests: [
      'ConsumerProtocolMigrationTest#testOnlineMigrationWith.*AssignmentStrategy.*',
      'PlaintextConsumerTest#testCloseLeavesGroupOnInterrupt',
    ],
  },
];

export const flagsOfTests: readonly {
  readonly flags: string;
  readonly why: string;
  readonly tests: readonly string[];
}[] = [
  {
    flags: '--strict',
    why: 'they expect an error for a topic that the request creates',
    tests: [
      'DeleteTopicsRequestTest#test(DeleteTopicsVersions|ValidDeleteTopicRequests)',
      'MetadataRequestTest#testAuto(CreateTopicWithInvalidReplicationFactor|TopicCreation)',
    ],
  },
  {
    flags: '--strict',
    why: 'they expect no advice in the error for a disabled group protocol',
    tests: ['.*Group(Heartbeat|Describe)RequestTest#.*When.*(Disabled|NotEnabled).*'],
  },
  {
    flags: '--strict',
    why: 'they expect groups and members in the order of a hash table',
    tests: [
      'ConsumerGroupDescribeRequestTest#testConsumerGroupDescribeWithNewGroupCoordinator',
      'ListGroupsRequestTest#testListGroupsWithNewConsumerGroupProtocol',
    ],
  },
];
