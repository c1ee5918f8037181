import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Tally } from '../tally.ts';
import { buildImage, runcChecks } from './built-image.ts';
import { composeChecks } from './compose-checks.ts';
import { inNamespaces, runChecks } from './namespaces.ts';
import { startScriptChecks } from './start-script-checks.ts';
import { testcontainersChecks } from './testcontainers-checks.ts';

const LIMIT_MS = 120_000;

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    long: { type: 'boolean', default: false },
    inside: { type: 'string' },
  },
});

if (values.inside === undefined) await inNamespaces(values.long ? buildImage : undefined);
else {
  const checks = {
    ...composeChecks,
    ...startScriptChecks,
    ...testcontainersChecks,
    ...(values.long && runcChecks(join(values.inside, 'image'))),
  };
  await runChecks(new Tally('image'), checks, { scratch: values.inside, only: values.only, limitMs: LIMIT_MS });
}
