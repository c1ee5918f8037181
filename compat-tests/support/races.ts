/** The only checks that may run twice. Each has a race condition outside of Ottla. */
import type { BrokerKind } from './brokers.ts';

interface Race {
  readonly cause: string;
  readonly broker: BrokerKind;
  /** Matches the names of checks in the suite `behaviours`. */
  readonly check: RegExp;
  /** Matches the failure. Another failure of the same check is final. */
  readonly failure: RegExp;
}

const RACES: readonly Race[] = [
  {
    cause: "the client reads a change before Apache Kafka's broker has it from the controller",
    broker: 'apache',
    check: /describes|config|adds partitions|created|creates it|deletes a topic|size of each partition/,
    failure: /./,
  },
  {
    cause: 'the client gives up while Apache Kafka opens a new partition or loads a coordinator',
    broker: 'apache',
    check: /produc|offset|group|member|timestamp|refused/,
    failure: /not.?(the )?leader|leader.?not.?available|does not host|unknown.?topic|coordinator/i,
  },
];

/** Names of checks about loss, duplicates, order or rights. No entry of `RACES` applies to them. */
const FINAL = /los[st]|persist|restart|duplicate|idempotent|transaction|once|order|right|acl|authoriz|credential/i;

/** The known race condition that explains a failure; undefined if the failure is final. */
export function raceBehind(broker: BrokerKind, check: string, failure: unknown): string | undefined {
  if (FINAL.test(check)) return undefined;
  return RACES.find((race) => race.broker === broker && race.check.test(check) && race.failure.test(String(failure)))
    ?.cause;
}
