/** A file can change with a pull or an export, and must not delete a developer's records without being asked to. */
import { join } from 'node:path';
import { diskFileSystem, isFileError, realPath, shellWord } from '../../base/index.ts';
import { deletesRecords, readPropertiesFile, topicConfig, topicSynonyms, type Properties } from '../../config/index.ts';
import { refuse } from '../../containers/image/index.ts';
import { projectAt } from '../../project/index.ts';
import { isAccessible, propertiesText } from '../../settings/index.ts';
import type { StartPlan } from './start-plan.ts';

const NAMES = ['retention.ms', 'retention.bytes', 'cleanup.policy'] as const;
/** In each data folder of a broker, with the values of its last start. */
const FILE = 'ottla-retention';
const OF_RETENTION = /^log\.(retention\.(ms|minutes|hours|bytes)|cleanup\.policy)$/;

/** That of a topic without configs of its own. */
function retentionOf({ settings }: StartPlan): Record<string, string> {
  const config = topicConfig(settings.config, new Map());
  return Object.fromEntries(NAMES.map((name) => [name, String(config.get(name))]));
}

const hasRecords = (folder: string): boolean =>
  isAccessible(folder) &&
  diskFileSystem
    .list(folder)
    .filter((name) => /^[^_].*-\d+$/.test(name))
    .some((partition) =>
      diskFileSystem
        .list(join(folder, partition))
        .some((name) => name.endsWith('.log') && (diskFileSystem.info(join(folder, partition, name))?.size ?? 0) > 0),
    );

const clustersOf = (plan: StartPlan): StartPlan[] => (plan.isInMemory ? [] : [plan, ...(plan.compose?.others ?? [])]);

const brokerFoldersOf = ({ brokers }: StartPlan): string[] => brokers.flatMap(({ config }) => config.get('log.dirs'));

function storedIn(folder: string): Properties | undefined {
  const path = join(folder, FILE);
  return isAccessible(path) ? readPropertiesFile(diskFileSystem.readFile(path))?.properties : undefined;
}

/** Call it when the brokers have opened their folders. */
export function storeRetention(plan: StartPlan): void {
  for (const cluster of clustersOf(plan)) {
    const text = propertiesText(Object.entries(retentionOf(cluster)));
    for (const folder of brokerFoldersOf(cluster))
      try {
        if (propertiesText(storedIn(folder) ?? []) !== text) diskFileSystem.replaceFile(join(folder, FILE), text);
      } catch (error) {
        // A broker goes on without a folder that has failed.
        if (!isFileError(error)) throw error;
      }
  }
}

/** Release 0.8 has kept the values in the record of the project. */
async function recordedFor(folder: string): Promise<Properties | undefined> {
  const { retention = {}, nodeFiles = [] } = (await projectAt('.', process.env))?.read()?.service ?? {};
  return nodeFiles.includes(join(realPath(folder), 'meta.properties')) ? new Map(Object.entries(retention)) : undefined;
}

/** Compares with what each data folder last ran with. A flag for the retention is the user's consent. Rejects with UnusableConfigError. */
export async function refuseShorterRetention(plan: StartPlan): Promise<void> {
  const { projectPath, fromFile = [], configsOfFlags = [] } = plan.compose?.options ?? plan.options;
  if (projectPath === undefined && !fromFile.includes('config')) return;
  if (configsOfFlags.some((name) => OF_RETENTION.test(name))) return;
  for (const cluster of clustersOf(plan)) {
    const now = retentionOf(cluster);
    // The folder of a cluster can still have the data of a single node.
    for (const folder of new Set([...cluster.folders, ...brokerFoldersOf(cluster)])) {
      const before = storedIn(folder) ?? (await recordedFor(folder));
      const name = NAMES.find(
        (each) => before?.has(each) && deletesRecords(each, before.get(each) ?? '', now[each] ?? ''),
      );
      if (name === undefined || !hasRecords(folder)) continue;
      const flag = `--config ${shellWord(`${topicSynonyms[name]}=${now[name]}`)}`;
      refuse(
        `the topics' ${name}`,
        `would change from ${before?.get(name)} to ${now[name]}, which can delete records in ${plan.folders.join(', ')}. To accept that, add ${flag} once`,
      );
    }
  }
}
