/** Runs the clusters of a compose file in the test kit, so that they need none of the file's links between containers. */
import { systemClock } from '../../base/index.ts';
import { UnusableConfigError, watchFolder } from '../../broker/index.ts';
import type { ComposeCluster, InitTarget } from '../../containers/compose/index.ts';
import { refuse } from '../../containers/image/index.ts';
import type { ContentsTarget } from '../../settings/index.ts';
import type { Host, RunningBrokers } from './running.ts';
import { nodeFoldersOf, type ComposeStart, type StartPlan } from '../plan/start-plan.ts';
import { startNodes } from './controlled.ts';

export async function runComposed(plan: StartPlan, compose: ComposeStart, host: Host): Promise<RunningBrokers> {
  const { withServices, build, removesServices, keepsData } = compose.options;
  const { others: services } = compose.composition;
  if (withServices === true && services.names.length > 0) {
    const { startServices } = await import('../../containers/compose/index.ts');
    const atEnd = (takeDown: () => void): void => host.stopping.atEnd?.(takeDown);
    await startServices(services, { builds: build === true, removes: removesServices, atEnd });
  }
  // Brokers would read the JAAS file that it names.
  delete process.env['KAFKA_OPTS'];
  const starting = startClusters(plan, compose, host);
  const { promise: failed, resolve: fail } = Promise.withResolvers<Error>();
  host.stopping.started({ failed, close: async () => (await starting).close() });
  const running = await starting;
  // In the test kit, a node whose disk has failed stays for the test.
  if (keepsData) for (const folder of nodeFoldersOf(plan)) watchFolder(plan.fs, systemClock, folder, fail);
  return running;
}

/** The first cluster starts last, so that the init commands reach all of them, and a reset of the first returns to their result. */
async function startClusters(
  plan: StartPlan,
  { composition, others }: ComposeStart,
  host: Host,
): Promise<RunningBrokers> {
  const { testKit, logger } = host;
  const all: RunningBrokers[] = [];
  const targets: ContentsTarget[] = [];
  const close = async (): Promise<void> => void (await Promise.all(all.map((each) => each.close())));
  let result: Awaited<ReturnType<typeof composition.initialize>> | undefined;

  async function fill(target: ContentsTarget, { topics, users, compatibility }: ComposeCluster): Promise<void> {
    await testKit.loadContents(target, { sources: [], topics, users, compatibility, isOfCluster: false }, logger);
    if (targets.unshift(target) < composition.clusters.length) return;
    // A stop leaves the script at its next call. The next start runs it again.
    result = await new Promise((resolve, reject) => {
      const running = targets.map((each): InitTarget => ({
        schemaRegistry: each.schemaRegistry,
        runScript: (...call) =>
          host.stopping.isRequested ? new Promise(() => resolve(undefined)) : testKit.runScript(each, ...call),
      }));
      composition.initialize(running).then(resolve, reject);
    });
  }

  for (const [at, cluster] of [...composition.clusters.entries()].reverse())
    try {
      all.unshift(await startNodes(others[at - 1] ?? plan, host, (target) => fill(target, cluster)));
    } catch (error) {
      await close();
      if (at === 0 || !(error instanceof UnusableConfigError)) throw error;
      refuse(`${cluster.brokers.map(({ service }) => service).join(', ')}:`, error.message);
    }
  const [first, ...further] = all as [RunningBrokers, ...RunningBrokers[]];
  const taken = composition.clusters.map((cluster, at) => {
    const exists = (name: string): boolean => targets[at]?.image().topics.byName(name) !== undefined;
    return cluster.describe(all[at] ?? first, [...(result?.topics[at] ?? [])].filter(exists));
  });
  const ofInit = result?.lines ?? [];
  return {
    ...first,
    close,
    further,
    compose: {
      ...composition.report,
      lines: [...taken, ...ofInit, ...composition.report.lines],
      omissions: [...ofInit, ...composition.report.omissions],
    },
    hasHadClients: () => all.some((each) => each.hasHadClients?.()),
    hasHadApplications: () => all.some((each) => each.hasHadApplications?.()),
  };
}
