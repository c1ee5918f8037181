import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { PrivateFolder, within, type Clock, type Logger } from '../../base/index.ts';
import { ManagedEtcdError } from './managed-etcd-error.ts';
import type { FirstStart } from './member-folder.ts';
import { CLIENT_SOCKET, peerSocket, peerUrl } from './sockets.ts';
import { minorOf } from './versions.ts';

/** A leader hands over before it stops. Without a quorum, etcd would wait far longer than this. */
const STOP_MS = 2_000;

/**
 * Runs its arguments, and sends them each signal that it reads. Its input ends when the node ends, even by `kill -9`: it then kills
 * etcd and removes $0, the folder of the sockets.
 */
const GUARD = `
"$@" </dev/null & etcd=$!
exec 3<&0 2>/dev/null
{ while read -r signal; do kill -s "$signal" $etcd; done <&3; trap '' TERM; kill -s KILL $etcd; exit 0; } & guard=$!
wait $etcd; status=$?
kill $guard; wait $guard && rm -rf -- "$0"
exit $status`;

const FLAGS = {
  // The heartbeats pass through the event loops of two nodes, which may each be busy for seconds. A survivor leads after 3 to 6 s.
  'heartbeat-interval': 250,
  'election-timeout': 3_000,
  // With this flag, a single slow member cannot force a new election.
  'pre-vote': true,
  // The check refuses to replace a wiped member while any other is down. The replacement does not change the quorum.
  'strict-reconfig-check': false,
  'auto-compaction-mode': 'revision',
  'auto-compaction-retention': 1_000,
  // etcd keeps this many writes in memory, in addition to 5,000 for slow followers.
  'snapshot-count': 2_000,
  logger: 'zap',
  'log-level': 'warn',
};

/** etcd refuses variables of its own that repeat a flag, and needs none of the node's secrets. */
const variables = (): NodeJS.ProcessEnv => ({
  PATH: process.env['PATH'],
  ETCD_UNSUPPORTED_ARCH: process.env['ETCD_UNSUPPORTED_ARCH'],
  GOMAXPROCS: '2',
});

/** Resolves to the version of the etcd on the path. Rejects with ManagedEtcdError unless it is usable. */
export async function checkEtcdProgram(): Promise<string> {
  const remedy = 'install etcd 3.4 or newer, or name an etcd cluster with etcd://host:2379';
  if (process.platform === 'win32') throw new ManagedEtcdError('that does not work on Windows: use etcd://host:2379');
  const output = await new Promise<string>((done, failed) => {
    execFile('etcd', ['--version'], { env: variables() }, (error, stdout) => {
      const problem =
        error?.code === 'ENOENT' ? 'there is no etcd on the path' : `etcd does not run (${error?.message.trim()})`;
      if (error === null) done(stdout);
      else failed(new ManagedEtcdError(`${problem}: ${remedy}`));
    });
  });
  const [version = 'unknown'] = /\d+\.\d+\.\d+/.exec(output) ?? [];
  if (minorOf(version) >= minorOf('3.4.0')) return version;
  throw new ManagedEtcdError(`the etcd on the path has the version ${version}: ${remedy}`);
}

export interface EtcdProcessOptions {
  readonly nodeId: number;
  readonly dataPath: string;
  readonly socketFolder: string;
  readonly token: string;
  /** Undefined if the member has data. */
  readonly firstStart: FirstStart | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** One run of etcd. */
export class EtcdProcess {
  /** Resolves to the reason when etcd has ended. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;
  readonly #clock: Clock;

  /** Throws FileError. */
  constructor(options: EtcdProcessOptions) {
    const { nodeId, socketFolder, logger } = options;
    this.#clock = options.clock;
    // A killed etcd leaves its sockets.
    for (const name of [CLIENT_SOCKET, peerSocket(nodeId)]) new PrivateFolder(socketFolder).remove(name);
    // Detached, so that Ctrl-C does not stop etcd before the broker has handed its partitions over.
    const child = spawn('/bin/sh', ['-c', GUARD, socketFolder, 'etcd', ...argumentsOf(options)], {
      cwd: socketFolder,
      env: variables(),
      stdio: ['pipe', 'ignore', 'pipe'],
      detached: true,
    });
    this.#child = child;
    child.stdin.on('error', () => {});
    let cause: string | undefined;
    createInterface(child.stderr).on('line', (line) => {
      logger.debug(`etcd: ${line}`);
      cause ??= causeIn(line);
    });
    this.ended = new Promise((done) => {
      child.on('error', ({ message }) => done(message));
      child.once('close', (code, signal) => done(cause ?? signal ?? `exit code ${code}`));
    });
  }

  async stop(): Promise<void> {
    this.#child.stdin?.write('TERM\n');
    await within(this.#clock, STOP_MS, this.ended, undefined);
    this.#child.stdin?.end();
    await this.ended;
  }
}

function argumentsOf({ nodeId, dataPath, token, firstStart }: EtcdProcessOptions): string[] {
  const members = firstStart?.members ?? [nodeId];
  const flags = {
    ...FLAGS,
    name: `voter${nodeId}`,
    'data-dir': dataPath,
    'listen-client-urls': `unix://${CLIENT_SOCKET}`,
    'advertise-client-urls': `unix://${CLIENT_SOCKET}`,
    'listen-peer-urls': peerUrl(nodeId),
    'initial-advertise-peer-urls': peerUrl(nodeId),
    'initial-cluster': members.map((id) => `voter${id}=${peerUrl(id)}`).join(),
    'initial-cluster-token': token,
    // If the data disappears, `existing` makes etcd fail instead of founding a cluster.
    'initial-cluster-state': firstStart?.state ?? 'existing',
  };
  return Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
}

/** Returns the message if this line of etcd's log explains its end. */
function causeIn(line: string): string | undefined {
  if (/^(panic: |fatal error: |flag provided)/.test(line)) return line;
  if (!/"level":"(fatal|panic)"|permanently removed/.test(line)) return undefined;
  return [...line.matchAll(/"(?:msg|error)":"((?:[^"\\]|\\.)*)"/g)].map(([, text]) => text).join(': ');
}
