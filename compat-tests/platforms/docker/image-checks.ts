/** The image alone, and the compose files of the manual. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../test/support/until.ts';
import { repository } from '../../support/brokers.ts';
import { assertServes } from '../image/clients.ts';
import { docker, healthy, IMAGE, type Checks } from './engine.ts';

const page = (path: string): string => readFileSync(join(repository, 'docs', path), 'utf8');

/** The application is a container with Ottla's commands. */
const withImage = (text: string): string =>
  text
    .replace(/build: \.\/ottla.*|image: ottla\b/g, `image: ${IMAGE}`)
    .replace(/build: \.\n(.*command: .*\n)?/g, `image: ${IMAGE}\n    command: [sleep, '600']\n    init: true\n`);

const [ONE_NODE = '', THREE_NODES = ''] = [
  ...page('starting/docker.md').matchAll(/```yaml\n([^`]*services:[^`]*)```/g),
].map(([, text = '']) => withImage(text));

export const imageChecks: Checks = {
  async 'the image has the dependencies, and no development package'() {
    const names = (await docker('run', '--rm', IMAGE, 'ls', '/app/node_modules')).split('\n');
    assert.deepEqual([names.includes('re2js'), names.includes('esbuild')], [true, false]);
  },

  async 'with a read-only root, a volume keeps the records over a stop and a kill'({ name, label }) {
    await docker('volume', 'create', '--label', label, name);
    const flags = [
      '--detach',
      '--label',
      label,
      '--read-only',
      '--cap-drop',
      'ALL',
      '-p',
      '127.0.0.1:9092:9092',
      '-v',
      `${name}:/data`,
    ];
    for (const [end, code, records] of [
      ['stop', '0', 'stop'],
      ['kill', '137', 'stop\nkill'],
      ['stop', '0', 'stop\nkill\nstop'],
    ] as const) {
      const id = await docker('run', ...flags, IMAGE);
      await healthy(id);
      await assertServes(9092);
      assert.equal(
        await docker('exec', id, 'sh', '-ec', `echo ${end} | ottla produce orders >&2; ottla consume orders`),
        records,
      );
      await docker(end, id);
      assert.equal(await docker('wait', id), code);
    }
  },

  async 'the file of the manual serves the host and a container'(project) {
    project.add(ONE_NODE);
    await project.compose('up', '--wait');
    await assertServes(9092);
    assert.match(await project.sh('app', 'ottla topics list -b $BOOTSTRAP_SERVERS'), /probe/);
    assert.equal((await fetch('http://127.0.0.1:9404/health')).status, 200);
  },

  async 'the example for tests has its topic'(project) {
    project.add(withImage(page('examples/compose.yaml')));
    assert.match(
      await project.compose('run', '--rm', '-T', 'tests', 'sh', '-c', 'ottla topics list -b $BOOTSTRAP_SERVERS'),
      /orders/,
    );
  },

  async 'the three nodes of the manual keep their records when one is killed'(project) {
    project.add(THREE_NODES);
    await project.compose('up', '--wait');
    await project.sh('kafka1', 'echo first | ottla produce orders -b kafka1:19092');
    await project.compose('kill', 'kafka1');
    await eventually(async () =>
      assert.equal(await project.sh('kafka2', 'ottla consume orders -b kafka2:19092'), 'first'),
    );
  },
};
