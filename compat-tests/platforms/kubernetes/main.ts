import { parseArgs } from 'node:util';
import type { Checks } from '../image/compose-checks.ts';
import { output } from '../image/image.ts';
import { inNamespaces, runChecks } from '../image/namespaces.ts';
import { Tally } from '../../support/tally.ts';
import { findPrograms, startControlPlane } from './control-plane.ts';
import { fileChecks } from './file-checks.ts';
import { longPodChecks, podChecks } from './pod-checks.ts';
import { longRefusalChecks, refusalChecks } from './refusal-checks.ts';

const LIMIT_MS = 600_000;

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    long: { type: 'boolean', default: false },
    inside: { type: 'string' },
  },
});

// The namespaces cannot download them.
await findPrograms();
if (values.inside === undefined) await inNamespaces();
else {
  output('ip', 'link', 'set', 'lo', 'up');
  await startControlPlane(values.inside);
  const checks: Checks = {
    ...podChecks,
    ...(values.long && { ...longPodChecks, ...longRefusalChecks }),
    ...refusalChecks,
    ...fileChecks,
  };
  await runChecks(new Tally('kubernetes'), checks, { scratch: values.inside, only: values.only, limitMs: LIMIT_MS });
}
