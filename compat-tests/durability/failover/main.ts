/** Gets the tools, and then runs again in namespaces of its own for the checks. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { output } from '../../platforms/image/image.ts';
import { Tally } from '../../support/tally.ts';
import { busybox, etcdOfImage, etcdProgram, kafkaClassPath } from '../../support/toolchain.ts';
import { allAccidents, etcdAccidents, someAccidents, withJavaBroker } from './accidents.ts';
import { checkBackups } from './backup.ts';
import { checkEtcdClient } from './etcd-checks.ts';
import { makeBridge } from './network.ts';
import { withManagedEtcd, withOperatorsEtcd } from './operator.ts';
import { Stage } from './stage.ts';
import { playYear, toolsOfYear } from './year.ts';

type Part = (tally: Tally, scratch: string) => Promise<void>;

const managed =
  (steps: (stage: Stage) => Promise<void>): Part =>
  (tally, scratch) =>
    Stage.play(tally, scratch, ['ottla.controller.store=managed'], steps);

const YEAR = 'an ordinary year';
const SHORT: Readonly<Record<string, Part>> = {
  'the client': checkEtcdClient,
  'some accidents': managed(someAccidents),
};
const LONG: Readonly<Record<string, Part>> = {
  'all accidents': managed(allAccidents),
  'accidents of etcd': managed(etcdAccidents),
  'a Java broker': managed(withJavaBroker),
  'the operator, managed': (tally, scratch) => Stage.play(tally, scratch, [], withManagedEtcd),
  'the operator, with an etcd cluster': withOperatorsEtcd,
  backups: checkBackups,
  [YEAR]: async (tally, scratch) =>
    playYear(tally, scratch, { ...(await toolsOfYear()), starvedSeconds: Number(values['starved-seconds']) }),
};

const { values } = parseArgs({
  options: {
    long: { type: 'boolean', default: false },
    only: { type: 'string' },
    'starved-seconds': { type: 'string', default: '600' },
    inside: { type: 'string' },
  },
});

if (values.inside === undefined) {
  // `busybox` also installs iproute2.
  const hasYear = (values.long || values.only !== undefined) && YEAR.includes(values.only ?? '');
  const [etcd] = await Promise.all([
    values.long || hasYear ? etcdOfImage() : etcdProgram(),
    busybox(),
    kafkaClassPath(),
    hasYear && toolsOfYear(),
  ]);
  const scratch = mkdtempSync(join(tmpdir(), 'ottla-failover-'));
  try {
    mkdirSync(join(scratch, 'bin'));
    symlinkSync(resolve(etcd), join(scratch, 'bin/etcd'));
    const env = { ...process.env, PATH: [join(scratch, 'bin'), process.env['PATH']].join(delimiter), TMPDIR: scratch };
    const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside', scratch];
    const namespaces = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
    process.exitCode = spawnSync('unshare', [...namespaces, ...self], { stdio: 'inherit', env }).status ?? 1;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
} else {
  makeBridge();
  console.log(`   ${output('etcd', '--version').split('\n')[0]}`);
  const tally = new Tally('failover');
  const { long, only } = values;
  for (const [name, part] of Object.entries({ ...SHORT, ...((long || only !== undefined) && LONG) })) {
    if (!name.includes(only ?? '')) continue;
    console.log(`== ${name}`);
    await part(tally, values.inside).catch((error: unknown) => tally.fail(name, error));
  }
  tally.close();
  process.exit();
}
