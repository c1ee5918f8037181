/** Finds the commands of a compose file that prepare Kafka. */
import {
  initScriptsOf,
  isBroker,
  mainCommand,
  mainTrace,
  mountedText,
  refusedLine,
  roleOf,
  traceOf,
  type Trace,
} from '../container/index.ts';
import { FOR_DOCKER } from '../image/index.ts';
import { inStartOrder, isAwaited } from './file/dependencies.ts';
import type { Service } from './file/service.ts';
import { CHANGES, type InitCommand } from './init-containers.ts';

export const changesKafka = ({ hasAdminProgram, hasRecords }: Trace): boolean => hasAdminProgram || hasRecords;

async function initCommandsOf(service: Service, all: readonly Service[], hasRegistry: boolean): Promise<InitCommand[]> {
  if (service.problems.length > 0 || service.image === FOR_DOCKER) return [];
  const { healthCheck: check = [], hooks } = service;
  const counts = (trace: Trace): boolean => changesKafka(trace) || (hasRegistry && trace.hasSchemas);
  const others = isBroker(service) ? initScriptsOf(service).map((path) => ['bash', path]) : [];
  for (const words of hooks) if (isBroker(service) || counts(await traceOf(service, words))) others.push([...words]);
  // Most health checks only read, but some files create their topics there.
  const mayChange = check
    .join(' ')
    .split(/\s+/)
    .some((word) => CHANGES.test(word) || mountedText(service, word) !== undefined);
  const { calls } = await traceOf(service, isBroker(service) && mayChange ? check : []);
  if (calls.some(({ args }) => args.some((word) => CHANGES.test(word)))) others.push([...check]);
  const main = counts(mainTrace(service))
    ? [{ service, words: mainCommand(service), isAwaited: isAwaited(service, all) }]
    : [];
  return [...main, ...others.map((words) => ({ service, words, isAwaited: false }))];
}

/** In the order in which they run. */
export async function initCommandsIn(services: readonly Service[]): Promise<InitCommand[]> {
  const hasRegistry = services.some((each) => ['registry', 'redpanda'].includes(roleOf(each)));
  // Compose starts services at the same time, so those with records may wait for the topics of others.
  const ordered = inStartOrder([...services.filter((each) => mainTrace(each).hasAdminProgram), ...services]);
  return (await Promise.all(ordered.map((each) => initCommandsOf(each, services, hasRegistry)))).flat();
}

export const withTraces = (services: readonly Service[]): Promise<Service[]> =>
  Promise.all(
    services.map(async (each) => {
      if (each.image === FOR_DOCKER) return each;
      const trace = await traceOf(each, mainCommand(each));
      const doubts = [trace.server?.doubt ?? []]
        .flat()
        .map((doubt) => `${refusedLine(doubt)}, so the settings of its server are unknown. Give them as variables`);
      return { ...each, trace, problems: [...each.problems, ...doubts] };
    }),
  );
