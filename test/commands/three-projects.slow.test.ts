/** A random day of three projects that compete for the default port. Linux only: the day has a network of its own. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { SeededRandom } from '../../src/base/index.ts';
import { COMMAND, ottla, SHELL } from '../support/command.ts';
import { eventually } from '../support/until.ts';

const SEEDS = Array.from({ length: Number(process.env['OTTLA_DAY_SEEDS'] ?? 1) }, (_, at) => at + 1);

interface Model {
  folder: string;
  /** Undefined while it is stopped. */
  port: number | undefined;
  /** Whether the state folder knows of a start. */
  isKnown: boolean;
  records: string[];
}

interface Status {
  readonly project: string;
  readonly state: string;
  readonly pid: number;
}

let cleanUp = async (): Promise<void> => {};
afterEach(() => cleanUp());

(process.platform === 'linux' ? test : test.skip).each(SEEDS)(
  'each project keeps its own records, and status tells the truth, with the seed %d',
  async (seed) => {
    const random = new SeededRandom(seed);
    const root = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-day-')));
    const network = spawn('unshare', ['-rn', SHELL, '-c', 'ip link set lo up && echo && exec cat']);
    await once(network.stdout, 'data');
    const through = ['nsenter', '--user', '--net', '--preserve-credentials', `--target=${network.pid}`];
    const env = { XDG_STATE_HOME: join(root, 'state') };
    const run = async (cwd: string, line: string | string[], input = '') => {
      const running = ottla(Array.isArray(line) ? line : line.split(' '), { cwd, through, env, stdin: 'pipe' });
      running.process.stdin?.on('error', () => {}).end(input);
      return { code: await running.ended, output: running.output() };
    };
    const listed = async (): Promise<Status[]> =>
      JSON.parse((await run(root, 'status --all --json')).output) as Status[];
    cleanUp = async () => {
      for (const { pid } of await listed()) process.kill(pid, 'SIGKILL');
      network.kill();
      rmSync(root, { recursive: true, maxRetries: 10 });
    };

    const git = (folder: string, line: string): unknown => execFileSync('git', line.split(' '), { cwd: folder });
    const [shop, other] = [join(root, 'shop'), join(root, 'other')];
    for (const folder of [shop, other]) mkdirSync(folder);
    writeFileSync(join(shop, 'README'), '');
    for (const line of ['init -q', 'add .', '-c user.name=a -c user.email=a@example.com commit -qm first'])
      git(shop, line);
    git(shop, 'worktree add -q ../feature');
    const projects = [shop, join(root, 'feature'), other].map((folder): Model => ({
      folder,
      port: undefined,
      isKnown: false,
      records: [],
    }));
    const ownerOfDefault = (): Model | undefined => projects.find(({ port }) => port === 9092);
    let count = 0;

    /** A change reaches the project's own broker, or none. */
    async function change(model: Model, line: string, input: string, apply: () => void): Promise<void> {
      const { code, output } = await run(model.folder, line, input);
      const owner = ownerOfDefault();
      const refusal = model.isKnown ? 'is stopped' : owner ? `project in ${owner.folder}, and this` : '9092';
      expect({ code, output }).toEqual(
        model.port ? { code: 0, output } : { code: 1, output: expect.stringContaining(refusal) },
      );
      if (model.port) apply();
    }

    const steps = {
      async start(model: Model) {
        const port = model.port ?? (ownerOfDefault() ? 9100 + projects.indexOf(model) : 9092);
        const flags = `--port ${port} --topics orders --no-metrics --no-console --no-schema-registry`;
        expect(await run(model.folder, `start -d ${flags}`)).toMatchObject({ code: 0 });
        Object.assign(model, { port, isKnown: true });
      },
      produce: (model: Model) =>
        change(model, 'produce orders', `record ${++count}`, () => model.records.push(`record ${count}`)),
      empty: (model: Model) => change(model, 'topics empty orders --execute', '', () => (model.records = [])),
      async stop(model: Model) {
        const isByName = model.isKnown && random.below(2) === 0;
        const stopped = await (isByName ? run(root, ['stop', model.folder]) : run(model.folder, 'stop'));
        expect(stopped).toEqual({ code: 0, output: expect.stringMatching(model.port ? /^Stopped/ : /not running/) });
        model.port = undefined;
      },
      async kill(model: Model) {
        for (const { project, pid } of await listed()) if (project === model.folder) process.kill(pid, 'SIGKILL');
        model.port = undefined;
      },
      async rename(model: Model) {
        renameSync(model.folder, (model.folder = join(root, `renamed-${++count}`)));
        expect(await run(model.folder, 'status')).toMatchObject({ code: model.port ? 0 : 1 });
      },
      async clean(model: Model) {
        rmSync(join(model.folder, 'data'), { recursive: true, force: true });
        expect(await run(model.folder, 'status')).toMatchObject({ code: 1 });
        Object.assign(model, { port: undefined, records: [] });
      },
      async wipe(model: Model) {
        const { code, output } = await run(model.folder, 'stop --wipe');
        if (code !== 0)
          expect({ ...model, output }).toMatchObject({
            isKnown: false,
            output: expect.stringContaining('no start of this'),
          });
        Object.assign(model, { port: undefined, ...(code === 0 && { records: [] }) });
      },
      async forget() {
        rmSync(env.XDG_STATE_HOME, { recursive: true, force: true, maxRetries: 10 });
        for (const each of projects) each.isKnown = each.port !== undefined;
      },
      async run(model: Model) {
        const suite = [process.execPath, COMMAND, 'topics', 'delete', 'orders', '--execute'];
        expect(await run(model.folder, ['run', '--topics', 'orders', '--', ...suite])).toMatchObject({ code: 0 });
      },
    };

    async function step(name: keyof typeof steps, model: Model): Promise<void> {
      await steps[name](model);
      const running = projects.filter(({ port }) => port !== undefined);
      await eventually(async () =>
        expect({ name, all: (await listed()).map(({ project, state }) => `${project} ${state}`).sort() }).toEqual({
          name,
          all: running.map(({ folder }) => `${folder} running`).sort(),
        }),
      );
      for (const { folder, records } of running)
        expect({ name, records: (await run(folder, 'consume orders')).output.match(/^record.*/gm) ?? [] }).toEqual({
          name,
          records,
        });
    }

    const pick = <T>(all: readonly T[]): T => all[random.below(all.length)] as T;
    const shuffled = <T>(all: T[]): T[] => [...all].map(() => all.splice(random.below(all.length), 1)[0] as T);
    for (const name of shuffled<keyof typeof steps>(['stop', 'kill', 'rename', 'clean', 'wipe', 'forget', 'run'])) {
      const model = pick(projects);
      for (const each of ['start', 'produce', name] as const) await step(each, model);
      await step(pick(['produce', 'empty'] as const), pick(projects));
    }
    for (const model of projects) await step('start', model);
  },
  300_000,
);
