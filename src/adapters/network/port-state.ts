import { within, type Clock } from '../../base/index.ts';
import type { Address, Connect } from './connect.ts';

const TIMEOUT_MS = 1_000;

/** `refused`: the host runs, and no process listens on the port. `unknown`: silence, no route, or an unknown name. */
export type PortState = 'open' | 'refused' | 'unknown';

/** Opens a connection and closes it again. */
export function portState(connect: Connect, to: Address, clock: Clock): Promise<PortState> {
  const attempt = connect(to, { data: () => {}, closed: () => {} }).then(
    (link): PortState => {
      link.close();
      return 'open';
    },
    (error: unknown) => (isRefusal(error) ? 'refused' : 'unknown'),
  );
  return within(clock, TIMEOUT_MS, attempt, 'unknown');
}

/** For a name with several addresses, Node reports an error for each. The process may be behind one that was silent. */
function isRefusal(error: unknown): boolean {
  const { errors = [error] } = error as { readonly errors?: readonly unknown[] };
  const codes = errors.map((each) => (each as NodeJS.ErrnoException).code);
  return codes.includes('ECONNREFUSED') && !codes.includes('ETIMEDOUT');
}
