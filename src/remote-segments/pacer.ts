import type { Clock } from '../base/index.ts';

/** Returns a function that waits until `bytes` more may be sent. All its callers share the rate. */
export function pacer(clock: Clock, bytesPerSecond: number): (bytes: number) => Promise<void> {
  let freeAt = -Infinity;
  return async (bytes) => {
    const now = clock.elapsed();
    const waitMs = freeAt - now;
    freeAt = Math.max(freeAt, now) + (bytes / bytesPerSecond) * 1000;
    if (waitMs > 0) await new Promise<void>((done) => clock.after(waitMs, done));
  };
}
