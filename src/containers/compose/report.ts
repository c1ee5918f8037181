/** Describes how a start has treated each service of a compose file. */
import { resolve } from 'node:path';
import { isBroker, mainTrace, shortened } from '../container/index.ts';
import type { ComposeOptions } from '../../settings/index.ts';
import type { Service } from './file/service.ts';
import { changesKafka } from './init-commands.ts';
import { skippedLines } from './init-containers.ts';
import type { ServiceGroups } from './service-groups.ts';

export interface ComposeReport {
  /** The ports on the host of the services that Ottla stands for, by service and by the port of its container. */
  readonly published: Readonly<Record<string, Readonly<Record<number, number>>>>;
  /** The services that Compose has started. */
  readonly started: readonly string[];
  /** Sentences for people. */
  readonly lines: readonly string[];
  /** Those of the lines that name what Docker would have run. */
  readonly omissions: readonly string[];
}

interface Outcome extends ServiceGroups {
  readonly taken: readonly Service[];
  readonly inactive: readonly Service[];
  readonly files: readonly string[];
  /** The files that `docker compose` reads without a flag. */
  readonly usualFiles: readonly string[];
}

const line = (label: string, services: readonly Service[], advice = ''): string[] =>
  services.length === 0 ? [] : [`${label} ${services.map(({ name }) => name).join(', ')}${advice}`];

export function reportOf(outcome: Outcome, { compose: named, withServices }: ComposeOptions): ComposeReport {
  const { taken, independent, files } = outcome;
  const [started, left] = withServices === true ? [independent, []] : [[], independent];
  const omissions = [
    ...taken
      .filter((each) => isBroker(each) && !changesKafka(mainTrace(each)))
      .flatMap((each) => skippedLines(each, mainTrace(each).skipped)),
    ...line('Left out:', left, '; to start them with Docker, add --with-services'),
    ...line('Left out, because they need Kafka in a container:', outcome.dependent, '; see ottla compose-override'),
    ...line('Left out, because COMPOSE_PROFILES names none of their profiles:', outcome.inactive),
    ...outcome.unread.map(
      ({ name, program, problems }) =>
        `Not run: the command of ${name}: ${problems[0] ?? shortened(program.join(' '))}`,
    ),
  ];
  const portsOf = ({ ports }: Service): Record<number, number> =>
    Object.fromEntries(ports.map(({ target, port }) => [target, port]));
  return {
    published: Object.fromEntries(taken.map((each) => [each.name, portsOf(each)])),
    started: started.map(({ name }) => name),
    omissions,
    lines: [
      ...line('Ottla has run the Kafka commands of', outcome.init),
      ...line('Not needed:', outcome.replaced),
      ...line('Started with Compose:', started),
      ...omissions,
      ...files.slice(named.length).map((each) => `Also read, as by docker compose: ${each}`),
      ...outcome.usualFiles
        .filter((each) => !files.some((other) => resolve(other) === resolve(each)))
        .map((each) => `Not read: ${each}; to apply it, add --compose ${each}`),
    ],
  };
}
