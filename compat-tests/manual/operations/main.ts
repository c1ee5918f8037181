/**
 * The steps of docs/operating/operations.md, one after another on the same cluster and with the same clients. No
 * acknowledged record may be lost, duplicated or out of order, and all replicas must be equal.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { repository } from '../../support/brokers.ts';
import { FIRST_MS, untilProgress, verify } from '../../durability/cluster/checks.ts';
import { Clients } from '../../durability/cluster/clients.ts';
import { Cluster, OTTLA } from '../../durability/cluster/cluster.ts';
import { Tally } from '../../support/tally.ts';
import { RELEASED_COMMIT, releasedOttla } from '../../support/toolchain.ts';
import { addBroker, repairLog, replaceBroker, replaceDisk, retireBroker } from './brokers.ts';
import { moveToApacheControllers, replaceController } from './controllers.ts';
import { Operator } from './operator.ts';
import { backUpAndRestore, raiseFeatureLevels, upgrade } from './whole-cluster.ts';

const STEP_MS = 400_000;

/** By the headings of the page. */
const STEPS: Readonly<Record<string, (operator: Operator) => Promise<void>>> = {
  Upgrade: upgrade,
  'Feature levels': raiseFeatureLevels,
  'Replace a disk': replaceDisk,
  'Repair a damaged log': repairLog,
  'Replace a broker': replaceBroker,
  'Add a broker': addBroker,
  'Retire a broker': retireBroker,
  'Replace the controller': replaceController,
  'Backup and restore': backUpAndRestore,
  'Move to three Apache Kafka controllers': moveToApacheControllers,
};

const { only, long } = parseArgs({
  options: { only: { type: 'string' }, long: { type: 'boolean', default: false } },
}).values;
const steps = Object.entries(STEPS).filter(([name, step]) =>
  only === undefined ? long || step !== moveToApacheControllers : name.includes(only),
);
const tally = new Tally('operations');
await tally.check('each section of the page has a step', () => {
  const page = readFileSync(join(repository, 'docs/operating/operations.md'), 'utf8');
  assert.deepEqual(page.match(/(?<=^## ).+/gm)?.sort(), Object.keys(STEPS).sort());
});
let cluster: Cluster | undefined;
try {
  assert.ok(steps.length > 0, `no step has "${only}" in its name`);
  const ottla = steps.some(([, step]) => step === upgrade) ? await releasedOttla(RELEASED_COMMIT) : OTTLA;
  cluster = await Cluster.start({ brokers: ['ottla', 'ottla', 'ottla'], controller: 'ottla', ottla });
  const clients = await Clients.start(cluster.addresses);
  await clients.run('create');
  await untilProgress(clients, 'at the start', FIRST_MS);
  const operator = new Operator(cluster, clients);
  for (const [name, step] of steps) {
    const started = Date.now();
    assert.ok(await tally.check(name, () => step(operator), STEP_MS), 'the later steps need a healthy cluster');
    console.log(`   ${Math.round((Date.now() - started) / 1000)} s, ${JSON.stringify(clients.counts)}`);
  }
  await verify(tally, cluster, clients);
} catch (error) {
  tally.fail('all steps run', error);
} finally {
  await cluster?.dispose();
}
tally.close();
if (process.exitCode === 1)
  for (const { name, lastOutput } of cluster?.nodes ?? []) console.log(`   ${name}: ${lastOutput.slice(-8000)}`);
process.exit();
