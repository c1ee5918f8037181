import { parseArgs } from 'node:util';
import { output } from '../image/image.ts';
import { inNamespaces, runChecks } from '../image/namespaces.ts';
import { Tally } from '../tally.ts';
import { helm, kubernetesSchemas } from '../toolchain.ts';
import { fileChecks } from './file-checks.ts';
import { longPodChecks, podChecks } from './pod-checks.ts';

const LIMIT_MS = 600_000;

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    long: { type: 'boolean', default: false },
    inside: { type: 'string' },
  },
});

if (values.inside === undefined) {
  // The namespaces cannot download them.
  await Promise.all([helm(), kubernetesSchemas()]);
  await inNamespaces();
} else {
  output('ip', 'link', 'set', 'lo', 'up');
  const tally = new Tally('kubernetes');
  for (const [name, check] of Object.entries(fileChecks))
    if (name.includes(values.only)) await tally.check(name, () => check(values.inside ?? ''), LIMIT_MS);
  const checks = { ...podChecks, ...(values.long && longPodChecks) };
  await runChecks(tally, checks, { scratch: values.inside, only: values.only, limitMs: LIMIT_MS });
}
