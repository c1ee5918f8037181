/** A project's folder, in which the command runs. Its broker is stopped after each test. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { endAll, ottla, type RunOptions } from './command.ts';

export const FREE_PORTS = '--port 0 --no-metrics --schema-registry-port 0 --console-port 0';

export interface Status {
  readonly state: string;
  readonly pid: number;
  readonly bootstrapServers: string;
  readonly registryUrl?: string;
  readonly consoleUrl?: string;
  readonly dataFolders: readonly string[];
}

const open: TestProject[] = [];
afterEach(async () => {
  await endAll();
  for (const project of open.splice(0)) {
    await project.run('stop');
    rmSync(project.folder, { recursive: true });
  }
});

export class TestProject {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla project-')));

  constructor(files: Readonly<Record<string, string>> = {}) {
    open.push(this);
    for (const [name, text] of Object.entries(files)) this.write(name, text);
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), text);
  }

  /** @param line split at spaces, unless it is a list */
  async run(line: string | readonly string[], options?: RunOptions): Promise<{ code: number | null; output: string }> {
    const run = ottla(typeof line === 'string' ? line.split(' ') : line, { cwd: this.folder, ...options });
    return { code: await run.ended, output: run.output() };
  }

  /** Resolves to the output of a command that must end with this code. */
  async output(line: string | readonly string[], code = 0, options?: RunOptions): Promise<string> {
    const ran = await this.run(line, options);
    expect({ line, ...ran }).toEqual({ line, code, output: ran.output });
    return ran.output;
  }

  async status(): Promise<Status> {
    return JSON.parse(await this.output('status --json')) as Status;
  }
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** A broker, and an init container that runs `init.sh`. */
export const composeFile = (port: number): string =>
  JSON.stringify({
    services: {
      kafka: {
        image: 'wurstmeister/kafka',
        ports: [`${port}:9092`],
        environment: { KAFKA_ADVERTISED_HOST_NAME: 'localhost', KAFKA_NUM_PARTITIONS: '${PARTITIONS:-1}' },
      },
      init: {
        image: 'confluentinc/cp-kafka:7.8.0',
        depends_on: ['kafka'],
        volumes: ['./init.sh:/init.sh'],
        entrypoint: ['bash', '/init.sh'],
      },
    },
  });

export const INIT_SCRIPT = 'kafka-topics --bootstrap-server kafka:9092 --create --if-not-exists --topic orders\n';
