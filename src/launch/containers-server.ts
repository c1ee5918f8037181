/** The process that serves the Docker Engine API for `--containers`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { checkImages, refuse } from '../containers/image/index.ts';
import type { StartOptions } from '../settings/index.ts';

export interface ContainersEvent {
  readonly event: 'ready';
  readonly dockerHost: string;
  /** Whether other containers can start. */
  readonly hasEngine: boolean;
}

export interface ContainersServer {
  readonly dockerHost: string;
  /** For the command; undefined removes a variable. */
  readonly variables: NodeJS.ProcessEnv;
  /** Removes the containers, and lets the server print its summary. */
  readonly stop: () => Promise<void>;
}

/**
 * It ends with its input, and so also when this process is killed. Rejects with UnusableConfigError.
 * @param socket the fixed path for a project, whose server has no surrounding run
 */
export async function startContainersServer(
  {
    evidence,
    kafkaImage,
    images = {},
    as,
    strict,
  }: Pick<StartOptions, 'kafkaImage' | 'images' | 'as' | 'strict'> & { readonly evidence?: string | undefined },
  env: NodeJS.ProcessEnv,
  socket?: string,
): Promise<ContainersServer> {
  checkImages(images);
  const values = { '--evidence': evidence, '--kafka-image': kafkaImage, '--socket': socket, '--as': socket && as };
  const flags = [
    ...Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : `${flag}=${value}`)),
    ...Object.entries(images).map((entry) => `--images=${entry.join('=')}`),
    ...(socket !== undefined && strict === true ? ['--strict'] : []),
  ];
  const words = [...process.execArgv, process.argv[1] ?? '', 'serve-containers', ...flags];
  const server = spawn(process.execPath, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(server, 'exit');
  const { value: line } = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
  const { dockerHost } = JSON.parse(line ?? refuse('--containers', 'could not start its server')) as ContainersEvent;
  return {
    dockerHost,
    variables: {
      DOCKER_HOST: dockerHost,
      DOCKER_CONTEXT: undefined,
      DOCKER_TLS_VERIFY: undefined,
      DOCKER_CERT_PATH: undefined,
      // For ottla-switch.
      OTTLA_CONTAINERS: line,
      // A library that runs in a container would look for the ports at its gateway.
      TESTCONTAINERS_HOST_OVERRIDE: 'localhost',
      TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
    },
    stop: async () => void (server.stdin.on('error', () => {}).end(), await exited),
  };
}
