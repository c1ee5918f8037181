import type { HttpSignIn } from '../security/authentication/index.ts';
import type { Clock, LogLevels, Timer } from '../base/index.ts';
import type { HttpSecurity } from '../adapters/http/index.ts';
import { failedAuthentication } from '../server/index.ts';

/** Refuses a client after a delay that begins with its request, so that the response time does not reveal the reason. */
export function slowRefusals(
  users: HttpSignIn,
  delayMs: number,
  { clock, levels }: { readonly clock: Clock; readonly levels?: Pick<LogLevels, 'audit'> },
): NonNullable<HttpSecurity['signIn']> {
  return async (authorization, { address, listener }) => {
    let timer: Timer | undefined;
    const delay = new Promise<void>((done) => (timer = clock.after(delayMs, done)));
    const result = await users.signIn(authorization);
    if (result.kind === 'signed in') {
      timer?.cancel();
      return { user: result.user };
    }
    levels?.audit.failedSignIn({ user: result.user, address, listener, reason: result.reason });
    await delay;
    return { reason: failedAuthentication(result) };
  };
}
