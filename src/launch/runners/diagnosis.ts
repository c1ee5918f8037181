/** The facts about clients, the findings and the history of groups that a detached start collects. */
import { systemClock, within } from '../../base/index.ts';
import type { Broker, BrokerActivity, BrokerObserver } from '../../broker/index.ts';
import type { FindingRow } from '../../front-ends/console/index.ts';

export interface Diagnosis {
  readonly findings: () => Promise<readonly FindingRow[]>;
  /** One for each broker; null if it does not answer. */
  activity(): Promise<readonly (BrokerActivity | null)[]>;
  /** One line for each change of the group. Each begins with its time. */
  explain(group: string): Promise<readonly string[]>;
}

export interface BrokerDiagnosis extends Diagnosis, BrokerObserver {
  started(broker: Broker): void;
}

const ANSWER_MS = 10_000;

const incomplete = (message: string, fix: string): FindingRow & { readonly evidence: object } => ({
  kind: 'incomplete',
  severity: 'warning',
  message,
  fix,
  count: 1,
  at: null,
  client: null,
  evidence: { offsets: [], requests: [] },
});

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
      const alike = Map.groupBy(
        all.sort((one, other) => (other.at ?? '').localeCompare(one.at ?? '')),
        ({ kind, client, message }) => JSON.stringify([kind, client?.id, message]),
      );
      return alike
        .values()
        .map((same) => ({ ...(same[0] as FindingRow), count: same.reduce((sum, { count }) => sum + count, 0) }))
        .toArray();
    },
    activity: () =>
      ask(
        (member) => member.activity().then(([own = null]) => [own]),
        () => null,
      ),
    explain: async (group) => (await ask((member) => member.explain(group), String)).sort(),
  };
}
