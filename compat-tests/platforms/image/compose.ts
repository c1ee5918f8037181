/** The part of `docker compose up` that files for Kafka use. */
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import type { Container, Network } from './containers.ts';

export interface Service {
  readonly hostname?: string;
  readonly container_name?: string;
  readonly user?: string;
  readonly working_dir?: string;
  readonly entrypoint?: string | readonly string[];
  readonly command?: string | readonly string[];
  readonly environment?: Readonly<Record<string, string | number | boolean>>;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly healthcheck?: { readonly test: string | readonly string[] };
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
}

export interface Project {
  /** Resolves when the service has started. */
  service(name: string): Promise<Container>;
  /** Resolves when its health check passes, or that of the image. */
  healthy(name: string): Promise<Container>;
  /** Resolves when it has ended with code 0. */
  completed(name: string): Promise<Container>;
}

/** Starts all services, each when its dependencies allow it. `folder` is the base of relative paths. */
export function up(network: Network, services: Readonly<Record<string, Service>>, folder: string): Project {
  const started = new Map<string, Promise<Container>>();
  const start = async (name: string): Promise<Container> => {
    const service = services[name] ?? assert.fail(`there is no service ${name}`);
    for (const [other, { condition }] of Object.entries(service.depends_on ?? {})) {
      if (condition === 'service_healthy') await project.healthy(other);
      else if (condition === 'service_completed_successfully') await project.completed(other);
      else await project.service(other);
    }
    return network.run({
      names: [name, service.container_name ?? name],
      hostname: service.hostname,
      user: service.user,
      workdir: service.working_dir,
      entrypoint: words(service.entrypoint),
      command: words(service.command),
      env: Object.fromEntries(
        Object.entries(service.environment ?? {}).map(([key, value]) => [key, unescape(String(value))]),
      ),
      ports: (service.ports ?? []).map((text) => {
        const [inside, outside = 0] = text.split(':').map(Number).reverse();
        return [outside, inside ?? 0];
      }),
      mounts: (service.volumes ?? []).map((text) => {
        const [source = '', target = ''] = text.split(':');
        return [source.startsWith('.') ? resolve(folder, source) : join(network.folder, `volume-${source}`), target];
      }),
    });
  };
  const project: Project = {
    service(name) {
      const container = started.get(name) ?? start(name);
      started.set(name, container);
      return container;
    },
    async healthy(name) {
      const container = await project.service(name);
      const test = services[name]?.healthcheck?.test;
      const [kind, ...rest] = (typeof test === 'string' ? ['CMD-SHELL', test] : (test ?? [])).map(unescape);
      await container.healthy(kind === undefined ? undefined : kind === 'CMD' ? rest : ['/bin/sh', '-c', ...rest]);
      return container;
    },
    async completed(name) {
      const container = await project.service(name);
      assert.equal(await container.ended, 0, `${name}: ${container.log}`);
      return container;
    },
  };
  // A failure is reported to the check that asks for the service.
  for (const name of Object.keys(services)) project.service(name).catch(() => {});
  return project;
}

const unescape = (text: string): string => text.replaceAll('$$', '$');

/** Splits a command at spaces outside of quotes. */
function words(command: string | readonly string[] | undefined): string[] | undefined {
  if (typeof command !== 'string') return command?.map(unescape);
  return (unescape(command).match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );
}
