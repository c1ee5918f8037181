import { parseArgs } from 'node:util';
import { Tally } from '../../support/tally.ts';
import { brokerChecks } from './broker-checks.ts';
import { handOverChecks } from './hand-over.ts';
import { Minio } from './minio.ts';
import { Relay } from './relay.ts';
import { s3Checks } from './s3-checks.ts';
import type { Check } from './stage.ts';

const CHECK_MS = 600_000;

const { values } = parseArgs({ options: { only: { type: 'string', default: '' }, long: { type: 'boolean' } } });
const tally = new Tally('tiered');
const minio = await Minio.start();
const checks: Record<string, Check> = { ...s3Checks, ...brokerChecks, ...(values.long === true && handOverChecks) };
for (const [at, [name, check]] of Object.entries(checks).entries()) {
  if (!name.includes(values.only)) continue;
  const relay = await Relay.start(minio.port);
  await tally.check(name, () => check({ minio, relay, prefix: `check-${at}/` }), CHECK_MS);
  relay.close();
}
await minio.stop();
tally.close();
