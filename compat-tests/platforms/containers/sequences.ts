/**
 * Seeded sequences of requests for one container. `node sequences.ts SOCKET` sends them to an engine that has the image of
 * `import-image`, and records the results.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { SeededRandom } from '../../../src/base/index.ts';

export const RECORDING = join(import.meta.dirname, 'sequences.json');
export const SEEDS = Array.from({ length: 18 }, (_, at) => at + 1);
const STEPS = 14;
/** A real broker takes long to start, so the other seeds have a command that ends. */
const BROKER_SEEDS = 6;
const CHECK_MS = 500;

const PORTS = [
  {},
  { HostConfig: { PublishAllPorts: true } },
  { ExposedPorts: { '9999/tcp': {} }, HostConfig: { PublishAllPorts: true } },
  { ExposedPorts: { '9999/tcp': {} }, HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: '' }] } } },
  { HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: '0' }] } } },
];
const MISTAKES = [
  { StopSignal: 'SIGNONE' },
  { HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: 'any' }] } } },
  { HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: '70000' }] } } },
];
const SCRIPTS = ['exit 0', 'exit 3', 'nc -z localhost 9092', '[ -f /tmp/ran ] && exit 4; touch /tmp/ran'];
const EXECS = [
  'echo "$SHOP"; exit 5',
  'nc -z localhost 9092',
  'nc -z localhost 9093',
  'nc -z localhost 9999',
  'echo >/dev/tcp/localhost/9092',
  'echo >/dev/tcp/localhost/9999',
  'cat /tmp/note || echo first >/tmp/note',
];
const ACTIONS = [
  'start',
  'start',
  'start',
  'exec',
  'exec',
  'exec',
  'exec',
  'stop',
  'kill',
  'kill?signal=TERM',
  'kill?signal=NONE',
  'pause',
  'unpause',
  'unpause',
  'create',
  'remove',
];

interface Inspection {
  readonly State?: { readonly Status: string; readonly Running: boolean; readonly ExitCode: number };
  readonly NetworkSettings?: { readonly Ports: Record<string, unknown[] | null> | null };
}

/** Resolves to one line for each request: its status, and the state and ports of the container after it. */
export async function runSequence(socketPath: string, seed: number): Promise<string[]> {
  const random = new SeededRandom(seed);
  const pick = <T>(all: readonly T[]): T => all[random.below(all.length)] as T;
  const name = `sequence-${seed}`;
  const route = `/containers/${name}`;
  const isBroker = seed <= BROKER_SEEDS;
  const ports: { HostConfig?: object } = pick(PORTS);
  const ignoresStop = random.below(3) === 0;
  const AutoRemove = random.below(4) === 0;
  const creation = {
    Image: 'apache/kafka:4.4.0',
    Env: ['SHOP=open'],
    ...(!isBroker && { Cmd: ['bash', '-c', pick(SCRIPTS)] }),
    ...(ignoresStop && { StopSignal: 'SIGWINCH' }),
    ...ports,
    HostConfig: { ...ports.HostConfig, AutoRemove },
  };

  async function call(method: string, path: string, body?: object) {
    const sent = request({ socketPath, method, path, agent: false, headers: { 'content-type': 'application/json' } });
    const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage];
    const bytes = await buffer(response);
    return { status: response.statusCode, bytes, json: <T>() => JSON.parse(bytes.toString()) as T };
  }
  const inspect = async (): Promise<Inspection> => (await call('GET', `${route}/json`)).json();
  const starts = async (): Promise<number> =>
    (await call('GET', `${route}/logs?stdout=1`)).bytes.toString().split('Kafka Server started').length;

  async function exec(line: string): Promise<string> {
    const created = await call('POST', `${route}/exec`, { Cmd: ['bash', '-c', line], AttachStdout: true });
    if (created.status !== 201) return `${line}: ${created.status}`;
    const path = `/exec/${created.json<{ Id: string }>().Id}`;
    const output = (await call('POST', `${path}/start`, {})).bytes.subarray(8).toString();
    return `${line}: code ${(await call('GET', `${path}/json`)).json<{ ExitCode: number }>().ExitCode} ${JSON.stringify(output)}`;
  }

  async function act(action: string): Promise<unknown> {
    if (action === 'exec') return exec(pick(EXECS));
    if (action === 'create') return (await call('POST', `/containers/create?name=${name}`, creation)).status;
    if (action === 'remove') return (await call('DELETE', `${route}?force=${random.below(2)}`)).status;
    const before = await starts();
    const { status } = await call('POST', `${route}/${action === 'stop' ? `stop?t=${ignoresStop ? 1 : 300}` : action}`);
    if (status !== 204) return status;
    const ends = action === 'start' ? !isBroker : action.startsWith('kill');
    // A paused process gets only its stop signal.
    const isDeferred = ignoresStop && action === 'kill?signal=TERM' && (await inspect()).State?.Status === 'paused';
    if (isDeferred) await call('POST', `${route}/unpause`);
    while (ends ? (await inspect()).State?.Running : action === 'start' && (await starts()) === before)
      await sleep(CHECK_MS);
    return status;
  }

  async function state(): Promise<string> {
    const { State, NetworkSettings } = await inspect();
    if (State === undefined) return 'absent';
    if (AutoRemove && /^(exited|removing|dead)$/.test(State.Status)) return sleep(CHECK_MS).then(state);
    const open = Object.entries(NetworkSettings?.Ports ?? {}).map(
      ([port, bindings]) => `${port} ${bindings ? 'published' : 'exposed'}`,
    );
    return [State.Status, State.ExitCode, ...open.sort()].join(', ');
  }

  await call('DELETE', `${route}?force=1`);
  const mistake = pick(MISTAKES);
  const lines = [
    JSON.stringify(creation),
    `${JSON.stringify(mistake)}: ${(await call('POST', '/containers/create', { ...creation, ...mistake })).status}`,
  ];
  for (const action of [
    'create',
    ...(isBroker ? ['start'] : []),
    ...Array.from({ length: STEPS }, () => pick(ACTIONS)),
  ])
    lines.push(`${action}: ${String(await act(action))}; ${await state()}`);
  await call('DELETE', `${route}?force=1`);
  return lines;
}

if (import.meta.main) {
  // One real broker at a time.
  const results = await Array.fromAsync(SEEDS, (seed) => runSequence(process.argv[2] ?? '', seed));
  writeFileSync(RECORDING, `${JSON.stringify(results, undefined, 2)}\n`);
}
