/** The findings and the history of groups that a detached start collects. */
import { systemClock, within } from '../../../base/index.ts';
import type { Broker, BrokerObserver } from '../../../broker/index.ts';
import type { FindingRow } from '../../../front-ends/console/index.ts';

export interface Diagnosis {
  readonly findings: () => Promise<readonly FindingRow[]>;
  /** One line for each change of the group. Each begins with its time. */
  explain(group: string): Promise<readonly string[]>;
}

export interface BrokerDiagnosis extends Diagnosis, BrokerObserver {
  started(broker: Broker): Promise<void>;
}

/** The checks of a broker wait up to 5 s for the markers of transactions. */
const ANSWER_MS = 10_000;

const incomplete = (message: string, fix: string): FindingRow & { readonly evidence: object } => ({
  ...{ kind: 'incomplete', severity: 'warning', message, fix, count: 1, client: null },
  evidence: { offsets: [], requests: [] },
});

/** Each broker of a cluster has a process of its own, and sees only its own requests and logs. */
const OF_CLUSTER = incomplete(
  'A cluster is checked only for poll-interval-exceeded, left-without-leaving, unsafe-acks, connection-churn and needs-older-kafka.',
  'For all kinds, start one broker, or stop the cluster and start it with --control 127.0.0.1:0.',
);

/** @param members by node id; undefined for a broker that does not run */
export function joinedDiagnosis(members: () => ReadonlyMap<number, Diagnosis | undefined>): Diagnosis {
  const ask = async <T>(
    question: (member: Diagnosis) => Promise<readonly T[]>,
    ofSilent: (text: string) => T,
  ): Promise<T[]> => {
    const answers = members()
      .entries()
      .map(async ([nodeId, member]) => {
        const answer = member && (await within(systemClock, ANSWER_MS, question(member), undefined));
        return answer ?? [ofSilent(`Broker ${nodeId} does not answer, so what it has seen is missing.`)];
      });
    return (await Promise.all(answers)).flat();
  };
  return {
    async findings() {
      const all = await ask(
        (member) => member.findings(),
        (text) => incomplete(text, 'See `ottla status`.'),
      );
      const alike = Map.groupBy(all, ({ kind, client, message }) => JSON.stringify([kind, client?.id, message]));
      const added = alike
        .values()
        .map((same) => ({ ...(same[0] as FindingRow), count: same.reduce((sum, { count }) => sum + count, 0) }));
      return [...added, OF_CLUSTER];
    },
    explain: async (group) => (await ask((member) => member.explain(group), String)).sort(),
  };
}
