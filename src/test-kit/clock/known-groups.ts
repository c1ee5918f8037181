import { check, listOf, text } from '../../input/index.ts';
import { describeGroup } from '../../operations/target/index.ts';
import type { BrokerClock } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';

/** Refuses to expire a group that has never existed, because the test would pass without the rebalance that it is about. */
export function withKnownGroups(clock: BrokerClock, { nodes, traffic }: Kit): BrokerClock {
  return {
    now: () => clock.now(),
    get ahead() {
      return clock.ahead;
    },
    async advance(duration, options) {
      const groups: readonly string[] = Array.isArray(options?.expire) ? options.expire : [];
      check(listOf(text), groups, 'expire');
      for (const group of groups.filter((each) => traffic.history.explain(each).length === 0)) {
        await nodes.ready();
        if ((await describeGroup(nodes, group)) === undefined)
          throw new Error(`expire names the group ${group}, which does not exist; the time was not advanced`);
      }
      return clock.advance(duration, options);
    },
  };
}
