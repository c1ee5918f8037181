/** Chooses what the report says about the cause. The hunt does not see the code of a service, so it names one only if the events prove it. */
import { FIXES, type Client, type Fix } from '../../observing/index.ts';

const MAX_POSSIBILITIES = 3;

/** What the events of a run show about one result and its input. */
export interface Facts {
  readonly outcome: 'missing' | 'wrong' | 'duplicated' | 'reordered' | 'standstill' | 'failure';
  /** Whether the size and direction of a difference fit records without an effect, with a repeated one, and those before a restart. */
  readonly mayLack?: boolean;
  readonly mayRepeat?: boolean;
  readonly mayForget?: boolean;
  /** Whether the right value is the count or a sum of its input. */
  readonly isTotal?: boolean;
  /** For a standstill: whether the application has finished later records, or still repeats a request that a broker refuses. */
  readonly isAlive?: boolean;
  /** The faults that have happened. `writes` are those of the brokers that make a request fail. */
  readonly faults: readonly ('dependency' | 'registry' | 'bad record' | 'writes')[];
  /** Whether an instance has ended, has run beside another, or has woken up from a freeze. */
  readonly instances: readonly ('ended' | 'overlapped' | 'woke')[];
  readonly isRedelivered?: boolean;
  /** Whether the application has repeated each broken request of the input with success, and has left out none of the usual ones. */
  readonly hasResumed?: boolean;
  /** Whether a commit has passed the input, and when: before the end of the last instance that got it, or with no end after it. */
  readonly commit?: 'before an end' | 'lasting' | undefined;
  /** What a consumer had when it began at the end of the partition, behind the input. */
  readonly skippedWith?: 'offset' | 'no offset' | 'no group' | undefined;
  /** Whether a new instance began behind the input, which was not committed. */
  readonly isPassedOver?: boolean;
  /** Whether the result was stored when the first instance had ended. Undefined if that is unknown. */
  readonly wasStored?: boolean | undefined;
  /** Whether the application reads nothing from Kafka. */
  readonly hasNoInput?: boolean;
  /** The fate of the last attempt to send the result. Undefined for a result outside Kafka. */
  readonly send?: 'none' | 'failed' | 'moved' | 'sequence gap' | 'acknowledged' | 'unsafe' | 'aborted' | undefined;
  /** How a record was sent again after an attempt without success: without idempotence, or in the same or a new session. */
  readonly retry?: 'plain' | 'same session' | 'new session' | undefined;
}

interface Mistake {
  readonly text: string;
  readonly fits: (facts: Facts) => boolean;
  /** By a pattern for the library's name and version, or for its default client id. */
  readonly bugs?: readonly (readonly [RegExp, string])[];
}

interface Cause extends Mistake {
  readonly fix: Fix;
}

const SARAMA_SEQUENCES = [
  /sarama/,
  'Sarama 1.42.1 mixes up sequence numbers when its idempotent AsyncProducer retries (https://github.com/IBM/sarama/issues/2803).',
] as const;

const KAFKA_GO_START = [
  /(?<!confluent-)kafka-go/,
  'kafka-go with StartOffset: LastOffset loses all records before its first commit (https://github.com/segmentio/kafka-go/issues/1319).',
] as const;

// The requests do not show whether a commit is automatic.
const LATER_COMMIT: Fix = {
  java: 'Commit an offset only after its work has ended and its sends have succeeded. An automatic commit includes all records of the last poll().',
  librdkafka:
    'Store or commit an offset only after its work has ended and its results are delivered. By default, the client stores it when it hands out the record (enable.auto.offset.store).',
  kafkajs:
    'Commit an offset only after its work has ended. An automatic commit follows when eachMessage or eachBatch returns, even if eachBatch has returned early.',
  other: 'Commit an offset only after its work has ended and its results are stored.',
};

const isMissing = ({ outcome }: Facts): boolean => outcome === 'missing';
const isWrong = ({ outcome }: Facts): boolean => outcome === 'wrong';
const lacks = (facts: Facts): boolean => isMissing(facts) || (facts.mayLack === true && !facts.wasStored);
const repeats = ({ outcome, mayRepeat }: Facts): boolean => outcome === 'duplicated' || mayRepeat === true;
const had = ({ faults, instances }: Facts, ...events: (Facts['faults'] | Facts['instances'])[number][]): boolean =>
  events.some((event) => [...faults, ...instances].includes(event));
const mayLackResponse = (facts: Facts): boolean => had(facts, 'dependency') && !facts.hasResumed;

/** `fits` says that the events admit no other cause. The first one that does counts. */
export const CAUSES = {
  noGroup: {
    text: 'The consumer has no group, so nothing keeps its position, and it began again at the end of the partition.',
    fix: { other: 'Give the consumer a group id and commit its offsets, or store its position with its results.' },
    fits: (facts) => isMissing(facts) && facts.skippedWith === 'no group',
  },
  noOffset: {
    text: 'The group had no committed offset yet, so its consumer began again at the end of the partition.',
    fix: FIXES.earliest,
    fits: (facts) => isMissing(facts) && facts.skippedWith === 'no offset',
    bugs: [KAFKA_GO_START],
  },
  ignoredOffset: {
    text: 'The consumer began at the end of the partition, although its group had a committed offset.',
    fix: {
      other:
        'Upgrade the library, and seek to the end only on purpose. With auto.offset.reset=earliest, a reset loses nothing.',
    },
    fits: (facts) => isMissing(facts) && facts.skippedWith === 'offset',
    bugs: [
      [
        /(?<!confluent-)kafka-python/,
        'kafka-python 2.2.8 resets its position if poll() times out before the committed offsets arrive (https://github.com/dpkp/kafka-python/pull/2629).',
      ],
    ],
  },
  unsafeAcks: {
    text: 'The producer does not wait until all replicas have a record.',
    fix: FIXES.acks,
    fits: (facts) => isMissing(facts) && facts.send === 'unsafe',
  },
  reusedSequence: {
    text: 'The producer used a sequence number twice, so the broker took the record for a retry and stored nothing.',
    fix: FIXES.sequences,
    fits: (facts) => isMissing(facts) && facts.send === 'acknowledged',
    bugs: [
      SARAMA_SEQUENCES,
      [/kafkajs/, 'kafkajs 2.2.4 reuses sequence numbers after one of several concurrent sends has failed.'],
    ],
  },
  gaveUp: {
    text: 'The producer gave up, and the application went on without the record.',
    fix: FIXES.sendAgain,
    fits: (facts) => isMissing(facts) && facts.send === 'failed' && facts.instances.length === 0,
  },
  earlyCommit: {
    text: 'The offset of the input was committed before its result was stored, and then the instance ended. Nobody got the input again.',
    fix: LATER_COMMIT,
    fits: (facts) =>
      isMissing(facts) &&
      facts.commit === 'before an end' &&
      facts.wasStored === false &&
      facts.faults.length === 0 &&
      !facts.isRedelivered,
  },
  skippedAgain: {
    text: 'The application got the input again after a restart, and skipped it: it committed the offset without the result.',
    fix: {
      other:
        'Commit a record that comes again only when its result is stored. If the application marks records as seen, store the mark together with the result.',
    },
    fits: (facts) =>
      isMissing(facts) &&
      facts.isRedelivered === true &&
      facts.commit === 'lasting' &&
      facts.wasStored === false &&
      had(facts, 'ended') &&
      !had(facts, 'bad record', 'registry', 'writes'),
  },
  overtaken: {
    text: 'The producer is not idempotent, and later records passed the failed one while it waited for its retry.',
    fix: FIXES.idempotence,
    fits: ({ outcome, retry }) => outcome === 'reordered' && retry === 'plain',
    bugs: [
      [
        /sarama/,
        'The AsyncProducer of Sarama 1.42.1 reorders retries even with Net.MaxOpenRequests = 1 (https://github.com/IBM/sarama/issues/2619).',
      ],
    ],
  },
  retried: {
    text: 'The producer is not idempotent, so the broker could not recognize its retry.',
    fix: FIXES.idempotence,
    fits: ({ outcome, retry }) => outcome === 'duplicated' && retry === 'plain',
  },
  newSession: {
    text: 'The producer sent the record again with a new id or epoch, so the broker could not recognize the retry.',
    fix: FIXES.oneSession,
    fits: ({ outcome, retry }) => outcome === 'duplicated' && retry === 'new session',
    bugs: [
      SARAMA_SEQUENCES,
      [
        /rdkafka|confluent-kafka/,
        'librdkafka 2.8.0 raises its epoch if a batch behind a refused one gets OUT_OF_ORDER_SEQUENCE_NUMBER, unless max.in.flight=1 (https://github.com/confluentinc/librdkafka/issues/4953).',
      ],
    ],
  },
} as const satisfies Record<string, Cause>;

/** `fits` says that the mistake can explain the difference, and that no event speaks against it. The likeliest come first. */
export const MISTAKES = {
  removedAtStart: {
    text: 'The application deletes or replaces its stored results when it starts.',
    fits: (facts) => isMissing(facts) && facts.wasStored === true,
  },
  beginsBehind: {
    text: 'A new instance does not begin at the committed offset, as with auto.offset.reset=latest before the first commit.',
    fits: (facts) => lacks(facts) && facts.isPassedOver === true,
    bugs: [KAFKA_GO_START],
  },
  sequenceGap: {
    text: 'The idempotent producer does not recover from a gap in its sequence numbers, and the application keeps using it.',
    fits: ({ send }) => send === 'sequence gap',
    bugs: [
      SARAMA_SEQUENCES,
      [
        /aiokafka/,
        'aiokafka 0.12.0 counts the sequence numbers of a batch that has expired in an outage, and the broker then refuses all later ones (https://github.com/aio-libs/aiokafka/issues/1017).',
      ],
    ],
  },
  leftOut: {
    text: 'One send goes to several partitions, and its retry leaves out the one whose leader has moved.',
    fits: (facts) => isMissing(facts) && facts.send === 'moved',
    bugs: [
      [
        /kafkajs/,
        'kafkajs 2.2.4 sends no retry to a broker that has answered the first attempt, and resolves send() all the same (https://github.com/tulios/kafkajs/pull/1798).',
      ],
    ],
  },
  abortedWork: {
    text: 'After an aborted transaction, the application does not go back to the committed offsets.',
    fits: (facts) => isMissing(facts) && facts.send === 'aborted',
  },
  resent: {
    text: 'The application or its library repeats a failed send as a new one, which idempotence does not cover.',
    fits: ({ retry }) => retry === 'same session' || retry === 'new session',
    bugs: [SARAMA_SEQUENCES],
  },
  staleWrite: {
    text: 'An instance that has lost its partitions still writes what it holds, and nothing rejects that write.',
    fits: (facts) =>
      isWrong(facts) && had(facts, 'woke') && (lacks(facts) || repeats(facts) || facts.wasStored === true),
  },
  lookupAsBadRecord: {
    text: 'A failed request to the registry is handled like a record that cannot be decoded, and the record is skipped.',
    fits: (facts) => lacks(facts) && had(facts, 'registry'),
  },
  droppedBatch: {
    text: 'An error at one record makes the application give up other records of its batch.',
    fits: (facts) => lacks(facts) && had(facts, 'bad record'),
  },
  repeatedBatch: {
    text: 'An error at one record makes the application repeat records that it has applied already.',
    fits: (facts) => repeats(facts) && had(facts, 'bad record', 'registry'),
  },
  blocked: {
    text: 'The application tries the same record for ever, or an error at that record ends its consumer.',
    fits: (facts) => facts.outcome === 'standstill' && had(facts, 'bad record'),
  },
  notRecovered: {
    text: 'A failed request ends the consumer while the process stays up, or the application keeps a broken connection or a cached error.',
    fits: (facts) => facts.outcome === 'standstill' && !facts.isAlive && had(facts, 'dependency', 'registry', 'writes'),
  },
  appliedTwice: {
    text: 'A record that is delivered again is applied again.',
    fits: (facts) => repeats(facts) && facts.isRedelivered === true,
  },
  staleCache: {
    text: 'An instance loads its state at its start, not when it gets its partitions, and so misses what the other one wrote meanwhile.',
    fits: (facts) => isWrong(facts) && had(facts, 'overlapped') && (facts.mayLack === true || facts.mayForget === true),
  },
  onlyInMemory: {
    text: 'An offset is committed while its result is only in memory, as in a queue or a batch, or by the automatic commit at a close.',
    fits: (facts) => lacks(facts) && facts.commit === 'before an end' && facts.wasStored !== true,
  },
  ignoredFailure: {
    text: 'A failed write is logged, or given up after some retries, and the application goes on.',
    fits: (facts) => lacks(facts) && mayLackResponse(facts),
  },
  droppedSend: {
    text: 'The application or its producer drops a record after a failed send.',
    fits: (facts) => lacks(facts) && had(facts, 'writes'),
    bugs: [SARAMA_SEQUENCES],
  },
  retriedWrite: {
    text: 'A retry after a failed request applies a record again, or repeats a write that has taken effect.',
    fits: (facts) => repeats(facts) && had(facts, 'dependency', 'writes'),
  },
  fallback: {
    text: 'A failed lookup is replaced by a default value.',
    fits: (facts) => isWrong(facts) && !facts.isTotal && (mayLackResponse(facts) || had(facts, 'registry')),
  },
  markedEarly: {
    text: 'A record is marked as seen before its result is stored, and so is skipped when it is tried again.',
    fits: (facts) => lacks(facts) && (facts.isRedelivered === true || mayLackResponse(facts) || had(facts, 'registry')),
  },
  forgottenState: {
    text: 'The result depends on state in memory, which a new instance does not have.',
    fits: (facts) => facts.mayForget === true && had(facts, 'ended'),
  },
  diedWithRecord: {
    text: 'The application confirms a request before a broker has stored its record.',
    fits: (facts) => isMissing(facts) && facts.hasNoInput === true && had(facts, 'ended'),
  },
} as const satisfies Record<string, Mistake>;

export type Explanation =
  | { readonly cause: keyof typeof CAUSES }
  | { readonly possibilities: readonly (keyof typeof MISTAKES)[] };

export function explanationOf(facts: Facts): Explanation {
  const fitting = <Name extends string>(table: Record<Name, Mistake>): Name[] =>
    (Object.keys(table) as Name[]).filter((name) => table[name].fits(facts));
  const [cause] = fitting(CAUSES);
  return cause === undefined ? { possibilities: fitting(MISTAKES).slice(0, MAX_POSSIBILITIES) } : { cause };
}

/** @param client chooses the words of the fix, and the known bugs */
export function explain(explanation: Explanation, client: Client | undefined): string[] {
  const bugsOf = (mistakes: readonly Mistake[]): string[] =>
    [...new Set(mistakes.flatMap(({ bugs = [] }) => bugs))]
      .filter(([pattern]) => pattern.test(`${client?.software} ${client?.id}`))
      .map(([, bug]) => `A known bug to rule out: ${bug}`);
  if ('cause' in explanation) {
    const cause: Cause = CAUSES[explanation.cause];
    const fix = (client?.library && cause.fix[client.library]) ?? cause.fix.other;
    return [`Cause: ${cause.text}`, `Fix: ${fix}`, ...bugsOf([cause])];
  }
  const mistakes = explanation.possibilities.map((name) => MISTAKES[name]);
  if (mistakes.length === 0) return ['The cause is unsure.'];
  return [
    'The cause is unsure. Possibilities that fit these events:',
    ...mistakes.map(({ text }) => `  - ${text}`),
    ...bugsOf(mistakes),
  ];
}
