/** A service that is written for one partition would raise false alarms on several, because each fault changes their order. */
import type { Session } from '../results/options.ts';
import type { Baseline } from '../results/run.ts';
import { amountsIn } from '../results/standstill.ts';
import { hasGotAllInput, hasSeveralPartitions, mayVary } from '../results/totals.ts';
import { judge } from '../results/verdict.ts';
import { PARTITIONS } from '../service/input-order.ts';
import { runTrial } from './trial.ts';

/** Resolves to the reason why the input cannot be spread over partitions, if there is one. */
export async function obstacleToPartitions(
  { options, endMs, say }: Session,
  baseline: Baseline,
): Promise<string | undefined> {
  const { history, application, input } = baseline.second;
  if (input.length === 0 || options.config?.get(PARTITIONS) === '1') return undefined;
  if (!hasSeveralPartitions(history, application)) return undefined;
  if (!hasGotAllInput(history, application)) return 'the application does not read all partitions';
  const { inputs, results } = amountsIn(history, application);
  // Each result then has only words of its own record.
  if (results >= inputs && !mayVary(history, application)) return undefined;
  say('calm run with the partitions in another order');
  const plan = { name: 'calm', faults: [], inputOrder: 'by partition' } as const;
  const run = await runTrial({ ...options, wait: 0 }, plan, baseline, () => endMs);
  return judge(run, baseline, options).problem && 'the results depend on the order of records in different partitions';
}
