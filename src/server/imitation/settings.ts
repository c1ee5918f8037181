/** Ottla's own configs to behave like an older release of Apache Kafka, or without intended differences. */
import { IMITATED_RELEASE, isBeforeKafka4 } from '../../config/index.ts';

export interface ImitationSettings {
  /** A release of Apache Kafka, such as 2.8. Undefined for `LATEST_RELEASE`. */
  readonly release: string | undefined;
  /** Whether the intended differences of docs/reference/differences.md are off. */
  readonly isStrict: boolean;
  /** Whether empty fetches and the heartbeats of KIP-848 are short, as a test needs them. Never with `isStrict`. */
  readonly hasTestPace: boolean;
}

export const imitationConfigs = {
  release: IMITATED_RELEASE,
  strict: 'ottla.strict',
  testPace: 'ottla.test.pace',
} as const;

/** The longest wait of an empty fetch, and the heartbeat interval of KIP-848, with `hasTestPace`. */
export const TEST_PACE_MS = 100;

/** The release whose message definitions Ottla has. */
export const LATEST_RELEASE = '4.4';

/** The patch releases whose versions of requests Ottla has, by their release. */
export const PATCH_RELEASES: ReadonlyMap<string, string> = new Map(
  `2.8.2 3.0.2 3.1.2 3.2.3 3.3.2 3.4.1 3.5.2 3.6.2 3.7.2 3.8.1 3.9.1 4.0.2 4.1.1 4.2.0 4.3.0 ${LATEST_RELEASE}.0`
    .split(' ')
    .map((patch) => [patch.replace(/\.\d+$/, ''), patch]),
);

export const RELEASES: readonly string[] = [...PATCH_RELEASES.keys()];

const NAMES: readonly string[] = Object.values(imitationConfigs);

export const isImitationConfig = (name: string): boolean => NAMES.includes(name);

/** Reads the configs. By default, Ottla behaves like the latest release and keeps its intended differences. */
export function readImitation(given: ReadonlyMap<string, string>): {
  readonly settings: ImitationSettings;
  readonly problems: { readonly name: string; readonly message: string }[];
} {
  const release = given.get(imitationConfigs.release)?.trim() ?? '';
  const problems: { name: string; message: string }[] = [];
  if (release !== '' && !RELEASES.includes(release)) {
    const message = `${imitationConfigs.release} is ${release}: it must be one of ${RELEASES.join(', ')}`;
    problems.push({ name: imitationConfigs.release, message });
  }
  const isOn = (name: string): boolean => {
    const value = given.get(name)?.trim().toLowerCase() ?? '';
    if (!['', 'true', 'false'].includes(value))
      problems.push({ name, message: `${name} is ${value}: it must be true or false` });
    return value === 'true';
  };
  const isStrict = isOn(imitationConfigs.strict);
  return {
    settings: {
      release: release === '' || release === LATEST_RELEASE ? undefined : release,
      isStrict,
      hasTestPace: isOn(imitationConfigs.testPace) && !isStrict,
    },
    problems,
  };
}

/** The defaults before Kafka 4 that affect clients: no consumer protocol of groups, and no limit for timestamps in the future. */
const OLDER_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['group.coordinator.rebalance.protocols', 'classic'],
  ['log.message.timestamp.after.max.ms', '9223372036854775807'],
]);

/** Defaults that were different in the imitated release. */
export const defaultsOf = ({ release }: ImitationSettings): ReadonlyMap<string, string> =>
  isBeforeKafka4(release) ? OLDER_DEFAULTS : new Map();

/**
 * A new cluster that imitates an older release starts with the feature levels of 4.3, so that brokers of 4.3 can join it. In 4.1,
 * share groups are a preview that an operator must enable. Before Kafka 4, a producer whose transaction has timed out stays fenced.
 */
export function featureLimitsOf(given: ReadonlyMap<string, string>): ReadonlyMap<string, number> {
  const { release } = readImitation(given).settings;
  if (release === undefined) return new Map();
  const limits = new Map(Object.entries({ 'metadata.version': 30, 'share.version': release === '4.1' ? 0 : 1 }));
  return isBeforeKafka4(release) ? limits.set('transaction.version', 1) : limits;
}
