import { deepStrictEqual } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../../test/support/until.ts';
import type { Tally } from '../../support/tally.ts';
import type { Prometheus } from './prometheus.ts';

const PAUSE_MS = 200;
/** On a loaded machine, an alert needs this long to fire or to end. */
const FIRING_MS = 180_000;

/** A fault, and the alerts that it must cause. */
export interface Incident {
  readonly what: string;
  readonly alerts: readonly string[];
  readonly cause?: () => Promise<unknown> | void;
  /** Runs again and again until the alerts fire. */
  readonly keepUp?: () => Promise<unknown>;
  readonly mend?: () => Promise<unknown> | void;
}

/** Runs the incidents of one job in order. Each alert must be silent before, fire during, and end after its incident. */
export async function runIncidents(tally: Tally, prometheus: Prometheus, job: string, incidents: readonly Incident[]) {
  for (const { what, alerts, cause, keepUp, mend } of incidents) {
    const firing = async (): Promise<string[]> => {
      await sleep(PAUSE_MS);
      const series = await prometheus.query(`ALERTS{job="${job}",alertstate="firing"}`);
      return alerts.filter((name) => series.some(({ alertname }) => alertname === name));
    };
    // An alert also ends when its target is down.
    const untilSilent = (): Promise<void> =>
      eventually(async () => {
        deepStrictEqual(await firing(), []);
        const lately = `up{job="${job}"}[${2 * prometheus.intervalSeconds}s]`;
        deepStrictEqual(await prometheus.query(`min(min_over_time(${lately})) == 1`), [{}]);
      }, FIRING_MS);
    await tally.check(
      `${what}: ${alerts.join(', ')}`,
      async () => {
        await untilSilent();
        await cause?.();
        const seen = new Set<string>();
        try {
          await eventually(async () => {
            await keepUp?.();
            for (const name of await firing()) seen.add(name);
            deepStrictEqual(
              alerts.filter((name) => !seen.has(name)),
              [],
              `only these fired: ${[...seen].join(', ')}`,
            );
          }, FIRING_MS);
        } finally {
          await mend?.();
        }
        await untilSilent();
      },
      3 * FIRING_MS,
    );
  }
}
