/** With `--containers`, a start or run still has a broker of its own, beside those of the containers. */
import type { StartFlags } from './start-options.ts';

const OWN_BROKER_FLAG =
  /^--(brokers|compose|config|contents|data-dir|faults|from|port|properties|secure|sign-in|topics)$/;

/** The given flags that describe that broker. */
export const ownBrokerFlagsOf = ({ givenFlags }: StartFlags): string[] =>
  [...(givenFlags?.keys() ?? [])].filter((flag) => OWN_BROKER_FLAG.test(flag));

/** Whether the user has asked only for containers. The own broker must then take neither their ports nor the suite's variables. */
export const isOnlyForContainers = (flags: StartFlags): boolean =>
  flags.containers === true && ownBrokerFlagsOf(flags).length === 0 && (flags.compose ?? flags.contents) === undefined;
