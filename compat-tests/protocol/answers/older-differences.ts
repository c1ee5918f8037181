import type { Listed } from './listed.ts';

/** The releases whose responses are recorded. */
export const OLDER_RELEASES: Readonly<Record<string, string>> = { '2.8': '2.8.2', '3.9': '3.9.1' };

/** These conversations wait for something that the release lacks or has turned off. 2.8 would really create 10,001 partitions for `counts`. */
export const LEFT_OUT: Readonly<Record<string, RegExp>> = {
  '2.8': /cordoned directories|share partitions|^Create\w+ v\d+ counts/,
  '3.9': /cordoned directories|share partitions|^ConsumerGroup/,
};

type OlderDifference = Listed & { readonly releases: readonly string[] };

const ANY = /(?:)/;
const row = (
  releases: string,
  where: RegExp,
  path: RegExp,
  what: string,
  apache: string,
  ottla: string,
): OlderDifference => ({
  releases: releases.split(', '),
  where,
  path,
  what,
  apache,
  ottla,
});
const BOTH = '2.8, 3.9';

/** What remains with `--as`, besides the differences from the latest release. The first entry that fits counts. */
export const olderDifferences: readonly OlderDifference[] = [
  row(
    BOTH,
    ANY,
    /[eE]rrorMessage$/,
    'error messages',
    'often empty or null where 4.4 has a text, or the reverse',
    'as in 4.4',
  ),
  row(
    BOTH,
    /generated (requests|invalid frames)/,
    ANY,
    'requests with values at the limits of their fields, and malformed ones',
    'the error codes of that release',
    'those of 4.4',
  ),
  row(
    BOTH,
    /twice|no partitions|no topics|default values/,
    ANY,
    'a topic or partition that a request names twice, and empty lists',
    'merged, repeated or left out, by API',
    'as in 4.4',
  ),
  row(
    BOTH,
    /^ApiVersions/,
    ANY,
    'ApiVersions: the lowest `metadata.version`, unknown versions without a body, and the APIs of ZooKeeper’s controller',
    'level 1; a closed connection; served in 2.8',
    'level 7; UNSUPPORTED_VERSION; a closed connection',
  ),
  row(
    BOTH,
    ANY,
    /\.configs\./,
    'described configs: those of brokers, and the sources, synonyms and `message.format.version` of topics',
    'those of that release',
    'those of 4.4. A topic has the configs of the release, and those of tiered storage',
  ),
  row(
    BOTH,
    /^Fetch/,
    /records$|abortedTransactions$|^nodeEndpoints/,
    'Fetch: a partition with an error',
    'null for its records or aborted transactions',
    'empty lists',
  ),
  row(
    '3.9',
    /^(CreateTopics|CreatePartitions) v\d+ counts/,
    ANY,
    'too many new partitions in one request',
    'UNKNOWN_SERVER_ERROR; 2.8 creates them',
    'POLICY_VIOLATION',
  ),
  row(
    '3.9',
    /^InitProducerId v\d+ during an open transaction/,
    /transactionStartTimeMs$/,
    'DescribeTransactions: the start time after a new producer has aborted a transaction',
    'that of the aborted transaction',
    '-1',
  ),
  row(
    BOTH,
    /^(OffsetDelete|ListGroups)/,
    ANY,
    'a group whose last offset was deleted',
    'removed at once, so OffsetDelete gets GROUP_ID_NOT_FOUND',
    'stays until it expires',
  ),
  row(
    '3.9',
    /^JoinGroup .*: the member id has expired$/,
    /groupState$/,
    'a new group whose only member id has expired unused',
    'can be Dead',
    'Empty',
  ),
  row(
    BOTH,
    /^(UpdateFeatures|EndTxn v\d+ .*level)/,
    ANY,
    'UpdateFeatures',
    'a result for each feature; the features of that release',
    'one error for the request; the features of 4.3',
  ),
  row(
    BOTH,
    /^(Alter|Describe)ClientQuotas/,
    ANY,
    'invalid quotas',
    '2.8 stores 0 and negative values, and both store NaN',
    'INVALID_REQUEST',
  ),
  row(
    BOTH,
    /^((Incremental)?Alter|Describe)Configs|^ListConfigResources/,
    ANY,
    'invalid changes of configs and loggers',
    'other error codes; 2.8 takes some values that later releases refuse',
    'as in 4.4',
  ),
  row(
    '3.9',
    /^(TxnOffsetCommit v\d+ offsets in a transaction|Produce v\d+ within transactions)/,
    ANY,
    'a transactional write or commit with a wrong producer epoch',
    'UNKNOWN_SERVER_ERROR, or stored',
    'INVALID_PRODUCER_EPOCH',
  ),
  row(
    '2.8',
    /^(Produce|Fetch|TxnOffsetCommit|AddPartitionsToTxn|AddOffsetsToTxn|EndTxn|InitProducerId|WriteTxnMarkers|DescribeProducers) v\d+ .*(transaction|producer|marker)/i,
    ANY,
    'a transactional write or commit that is not part of an open transaction; the state of producers',
    'stored without a check',
    'refused, as from 3.6 on',
  ),
  row(
    '2.8',
    /^Produce v\d+ (invalid|null|batches|timestamps)/,
    ANY,
    'Produce: invalid batches, and a batch that claims LogAppendTime',
    'other error codes; INVALID_TIMESTAMP',
    'as in 4.4; stored',
  ),
  row(
    '2.8',
    /^(Fetch v\d+ unknown|ListOffsets v\d+ timestamps|DeleteRecords)/,
    ANY,
    'unknown replica ids, and the special timestamps of later releases in ListOffsets',
    'served as ordinary values',
    'NOT_LEADER_OR_FOLLOWER, UNSUPPORTED_VERSION',
  ),
  row(
    '2.8',
    /^(JoinGroup|SyncGroup|Heartbeat|OffsetCommit) .*instance/,
    ANY,
    'an unknown `group.instance.id`',
    'ignored',
    'UNKNOWN_MEMBER_ID',
  ),
  row(
    '2.8',
    /^(DescribeQuorum|UnregisterBroker)/,
    ANY,
    'DescribeQuorum, UnregisterBroker',
    'not served with ZooKeeper',
    'served',
  ),
  row(
    '2.8',
    /^(CreateTopics|DeleteTopics|CreatePartitions|ElectLeaders|AlterPartitionReassignments|Metadata|AlterUserScramCredentials)/,
    ANY,
    'invalid changes of topics, leaders and credentials; a topic that is being created',
    'the error codes of ZooKeeper’s controller; LEADER_NOT_AVAILABLE',
    'those of KRaft',
  ),
  row(
    '2.8',
    /^(DescribeLogDirs|AlterReplicaLogDirs)/,
    ANY,
    'DescribeLogDirs',
    'lists each topic, also without a matching partition',
    'only topics with one',
  ),
];
