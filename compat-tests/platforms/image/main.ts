import { parseArgs } from 'node:util';
import { Tally } from '../../support/tally.ts';
import { composeChecks } from './compose-checks.ts';
import { inNamespaces, runChecks } from './namespaces.ts';
import { startScriptChecks } from './start-script-checks.ts';

const LIMIT_MS = 120_000;

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    inside: { type: 'string' },
  },
});

if (values.inside === undefined) await inNamespaces();
else {
  const checks = {
    ...composeChecks,
    ...startScriptChecks,
  };
  await runChecks(new Tally('image'), checks, { scratch: values.inside, only: values.only, limitMs: LIMIT_MS });
}
