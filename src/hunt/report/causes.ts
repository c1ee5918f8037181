/** The causes that a story can name, with their fixes, and the known bugs of client libraries that look like them. */
import { FIXES, type Client, type Fix } from '../../observing/index.ts';

export interface Cause {
  readonly text: string;
  readonly fix: Fix;
  /** By a pattern for the library's name and version, or for its default client id. */
  readonly bugs?: readonly (readonly [RegExp, string])[];
}

const SARAMA_SEQUENCES = [
  /sarama/,
  'Sarama 1.42.1 mixes up sequence numbers when its idempotent AsyncProducer retries (https://github.com/IBM/sarama/issues/2803). ' +
    'Send one record at a time with SyncProducer.',
] as const;

/** For a producer that has acks=all already. */
export const IDEMPOTENCE_ALONE: Fix = {
  ...FIXES.idempotence,
  java: FIXES.idempotence.librdkafka,
  sarama: 'Set Producer.Idempotent = true, which needs Net.MaxOpenRequests = 1.',
};

// The requests do not show whether a commit is automatic.
const LATER_COMMIT: Fix = {
  java: 'Commit an offset only after its work has ended and its sends have succeeded. An automatic commit includes all records of the last poll().',
  librdkafka:
    'Store or commit an offset only after its work has ended and its results are delivered. By default, the client stores it when it hands out the record (enable.auto.offset.store).',
  kafkajs:
    'Commit an offset only after its work and its send() have ended. An automatic commit follows when eachMessage or eachBatch returns.',
  other: 'Commit an offset only after its work has ended and its results are stored.',
};

const followedBy = (fix: Fix, sentence: string): Fix => ({
  ...Object.fromEntries(Object.entries(fix).map(([library, text]) => [library, `${text} ${sentence}`])),
  other: `${fix.other} ${sentence}`,
});

/** For two causes whose requests and results are the same. */
export const either = (one: Cause, other: Cause): Cause => ({
  text: `${one.text} Or ${other.text.replace(/^./, (letter) => letter.toLowerCase())}`,
  fix: followedBy(one.fix, `In the second case: ${other.fix.other}`),
});

export const CAUSES = {
  mistaken: {
    text: 'The producer used a sequence number twice, so the broker took the record for a retry and stored nothing.',
    fix: FIXES.sequences,
    bugs: [
      SARAMA_SEQUENCES,
      [/kafkajs/, 'kafkajs 2.2.4 reuses sequence numbers after one of several concurrent sends has failed.'],
    ],
  },
  sequenceGap: {
    text: 'The sequence numbers of the idempotent producer had a gap after a failure, and the producer did not recover.',
    fix: { other: 'After OUT_OF_ORDER_SEQUENCE_NUMBER, create a new producer and send the record again.' },
    bugs: [
      SARAMA_SEQUENCES,
      [
        /aiokafka/,
        'aiokafka 0.12.0 counts the sequence numbers of a batch that has expired in an outage, and the broker then refuses all later ' +
          'ones (https://github.com/aio-libs/aiokafka/issues/1017).',
      ],
    ],
  },
  unsafeAcks: { text: 'The producer does not wait until all replicas have a record.', fix: FIXES.acks },
  leftOut: {
    text: 'The producer wrote to several partitions at once, and its retry left out the one whose leader had moved.',
    fix: { other: 'Send to one partition with each send().' },
    bugs: [
      [
        /kafkajs/,
        'kafkajs 2.2.4 sends no retry to a broker that has answered the first attempt, and resolves send() all the same ' +
          '(https://github.com/tulios/kafkajs/pull/1798).',
      ],
    ],
  },
  gaveUp: { text: 'The producer gave up, and the application went on without the record.', fix: FIXES.sendAgain },
  aborted: {
    text: 'The transaction of the record was aborted, and the application did not repeat it.',
    fix: FIXES.goBack,
  },
  earlyCommit: {
    text: 'The offset of the input was committed before its result was stored, so nobody processed the input again.',
    fix: LATER_COMMIT,
  },
  committedAtStop: {
    text: 'After SIGTERM, the application committed the offset of an input whose result it had not stored.',
    fix: {
      kafkajs:
        'On SIGTERM, finish each record whose offset gets committed. If eachBatch returns early, eachBatchAutoResolve commits the whole batch.',
      other: 'On SIGTERM, finish each record whose offset gets committed, and close the consumer after that.',
    },
  },
  diedWithRecord: {
    text: 'The process ended with a record that it had accepted, before a broker had stored it. The record was only in its memory.',
    fix: {
      other:
        'Confirm a request only after the broker has acknowledged its record, or first store the record in a database (an outbox).',
    },
  },
  removedAtStart: {
    text: 'The result was there before the restart, and is gone after it. Its input was committed, so nobody processed it again.',
    fix: { other: 'Keep the stored results when the application starts.' },
  },
  forgottenState: {
    text: 'The value comes from state in memory, which the restart has lost.',
    fix: { other: 'Store that state together with the offsets, and load it at the start.' },
  },
  noGroup: {
    text: 'The consumer has no group, so nothing keeps its position, and it began again at the end of the partition.',
    fix: { other: 'Give the consumer a group id and commit its offsets, or store its position with its results.' },
  },
  noOffset: {
    text: 'The group had no committed offset yet, so its consumer began again at the end of the partition.',
    fix: FIXES.earliest,
    bugs: [
      [
        /(?<!confluent-)kafka-go/,
        'kafka-go with StartOffset: LastOffset loses all records before its first commit ' +
          '(https://github.com/segmentio/kafka-go/issues/1319). Set StartOffset: kafka.FirstOffset.',
      ],
    ],
  },
  ignoredOffset: {
    text: 'The consumer began at the end of the partition, although its group had a committed offset.',
    fix: {
      other:
        'Upgrade the library, and seek to the end only on purpose. With auto.offset.reset=earliest, a reset loses nothing.',
    },
    bugs: [
      [
        /(?<!confluent-)kafka-python/,
        'kafka-python 2.2.8 resets its position if poll() times out before the committed offsets arrive ' +
          '(https://github.com/dpkp/kafka-python/pull/2629). Upgrade to 2.2.10 or newer.',
      ],
    ],
  },
  neverSent: {
    text: 'The record never reached a broker. The application or its producer dropped it after the fault.',
    fix: FIXES.sendAgain,
  },
  droppedInSequence: {
    text: 'The record never reached a broker. The application or its idempotent producer dropped it after the fault.',
    fix: FIXES.sendAgain,
    bugs: [SARAMA_SEQUENCES],
  },
  overtaken: {
    text: 'The producer sent later records while the failed one waited for its retry.',
    fix: FIXES.idempotence,
    bugs: [
      [
        /sarama/,
        'The AsyncProducer of Sarama 1.42.1 reorders retries even with Net.MaxOpenRequests = 1 ' +
          '(https://github.com/IBM/sarama/issues/2619). SyncProducer with one record at a time does not.',
      ],
    ],
  },
  resentLate: {
    text: 'The producer is idempotent, but it sent later records before it sent the failed one again.',
    fix: { other: 'After a failed send, send no later record of that key until the failed one is acknowledged.' },
    bugs: [SARAMA_SEQUENCES],
  },
  storedTwice: {
    text: 'The application stored the result twice, as it does if it processes its input again.',
    fix: { other: 'Store results under a unique key, so that a repetition changes nothing.' },
  },
  retried: {
    text: 'The producer is not idempotent, so the broker could not recognize its retry.',
    fix: FIXES.idempotence,
  },
  newEpoch: {
    text: 'The producer sent the record again with a new id or epoch, so the broker could not recognize the retry.',
    fix: FIXES.oneSession,
    bugs: [
      SARAMA_SEQUENCES,
      [
        /rdkafka|confluent-kafka/,
        'librdkafka 2.8.0 raises its epoch if a batch behind a refused one gets OUT_OF_ORDER_SEQUENCE_NUMBER ' +
          '(https://github.com/confluentinc/librdkafka/issues/4953). Set max.in.flight=1.',
      ],
    ],
  },
  newSequence: {
    text: 'The record was sent again with a new sequence number, so the broker could not recognize the retry.',
    fix: {
      other: 'Leave retries to the producer instead of repeating a send, or let consumers drop repeated records.',
    },
    bugs: [SARAMA_SEQUENCES],
  },
  repeatedWork: {
    text: 'The application wrote the record again, as it does if it repeats a send or processes its input again.',
    fix: { other: 'Write results and offsets in one transaction, or let consumers drop repeated records.' },
  },
  appliedTwice: {
    text: 'The application got records again whose work it had done already, and applied them a second time.',
    fix: {
      java: 'In Kafka Streams, set processing.guarantee=exactly_once_v2. Otherwise store the id or offset of each record in the same transaction as its effect, and skip a record that is stored already.',
      other:
        'Store the id or offset of each record in the same transaction as its effect, and skip a record that is stored already.',
    },
  },
  retriedWrite: {
    text: 'The application repeated its work after the dependency had failed, and so applied a record more than once.',
    fix: {
      other:
        'A write can take effect although it fails. Store the id or offset of each record in the same transaction as its effect, and skip a record that is stored already.',
    },
  },
  wentOn: {
    text: 'The dependency failed, and the application went on without storing the result.',
    fix: {
      other:
        'Repeat a failed write until it succeeds, or exit. Commit no offset behind a record whose write has failed.',
    },
  },
  committedAtExit: {
    text: 'The application exited when the dependency failed, but it committed the offset of a record that it had not stored.',
    fix: followedBy(LATER_COMMIT, 'With automatic commits, most clients also commit when the consumer is closed.'),
  },
  queuedInOutage: {
    text: 'While the dependency was down, the application committed input whose results were only in its memory. The restart lost them.',
    fix: { other: 'Commit an offset only after the dependency has stored the result, or keep the queue on a disk.' },
  },
  notRecovered: {
    text: 'The application made no more progress after the dependency had failed, although the dependency worked again.',
    fix: { other: 'Open a new connection and repeat the write, or exit so that the service is restarted.' },
  },
  staleWrite: {
    text: 'The frozen instance woke up and wrote what it still held, although another instance had taken its partitions.',
    fix: {
      other:
        'Store a version or the offset with each result, and let a write succeed only if it is newer. For results in Kafka, use transactions.',
    },
  },
  droppedWithBadRecord: {
    text: 'The application gave up good records together with the one that it could not parse.',
    fix: {
      other: 'Handle the error for each record, not for a whole batch. Skip or park only the record that has failed.',
    },
  },
  retriedBatch: {
    text: 'The application repeated good records together with the one that it could not parse.',
    fix: { other: 'Handle the error for each record, not for a whole batch. Repeat only the record that has failed.' },
  },
  stoppedAtBadRecord: {
    text: 'The application does not get past a record that it cannot parse.',
    fix: { other: 'Skip such a record, or write it to a topic for dead letters.' },
  },
  failureAfterKill: {
    text: 'The application has lost or repeated work when it was killed or replaced, or a test does not allow for its restart.',
    fix: {
      other:
        'Commit an offset only after its result is stored, and store results so that a repetition changes nothing.',
    },
  },
  standstill: {
    text: 'After the fault, the application made no more progress, although the cluster was healthy again.',
    fix: {
      other:
        'Look for a call of the client that never returns, or a consumer that has ended. Exit after an error without a recovery, so that the service is restarted.',
    },
  },
  failure: {
    text: 'A client did not get over a fault that a cluster can have at any time, or a test does not allow for its effect.',
    fix: {
      other:
        'Handle the error in the output above. Give tests about a minute, because rebalances and retries take seconds.',
    },
  },
} as const satisfies Record<string, Cause>;

/** The bugs that plain turbulence avoids (`turbulence/client-bugs.ts`). */
export const STOPPING_BUGS = {
  coordinatorMoves: [
    /rdkafka|confluent-kafka/,
    'librdkafka 2.16.0 never reads a new partition if its coordinator moves before it has fetched the offsets ' +
      '(https://github.com/confluentinc/librdkafka/issues/5586). Restart the consumer after that error.',
  ],
  closedFetch: [/kafkajs/, 'kafkajs 2.2.4 can loop for ever in disconnect() after a broker has closed its fetch.'],
  closedTransaction: [
    /rdkafka|confluent-kafka/,
    'librdkafka 2.16.0 can hang in a transaction after its connections were closed. Set metadata.recovery.strategy=none.',
  ],
} as const;

export function explain(cause: Cause | 'unsure', clients: readonly Client[]): string[] {
  if (cause === 'unsure') return ['The cause is unsure. The timeline has all that the brokers have seen of it.'];
  const { text, fix, bugs = [] } = cause;
  const library = clients[0]?.library;
  const known = bugs.filter(([pattern]) => clients.some(({ id, software }) => pattern.test(`${software} ${id}`)));
  return [
    `Cause: ${text}`,
    `Fix: ${(library && fix[library]) ?? fix.other}`,
    ...known.map(([, bug]) => `This looks like a known bug: ${bug}`),
  ];
}
