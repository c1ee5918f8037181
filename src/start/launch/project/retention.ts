/** A file can change with a pull or an export, and must not delete a developer's records without being asked to. */
import { join } from 'node:path';
import { diskFileSystem, isInside, realPath, shellWord } from '../../../base/index.ts';
import { deletesRecords, topicConfig, topicSynonyms } from '../../../config/index.ts';
import { refuse } from '../../image/index.ts';
import { projectAt } from '../../project/index.ts';
import { isAccessible } from '../../settings/index.ts';
import type { StartPlan } from '../plan/start-plan.ts';

const NAMES = ['retention.ms', 'retention.bytes', 'cleanup.policy'] as const;
const OF_RETENTION = /^log\.(retention\.(ms|minutes|hours|bytes)|cleanup\.policy)$/;

/** That of a topic without configs of its own. */
export function retentionOf({ settings }: StartPlan): Record<string, string> {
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

/** Compares with the project's last start. A flag for the retention is the user's consent. Rejects with UnusableConfigError. */
export async function refuseShorterRetention(plan: StartPlan): Promise<void> {
  const { projectPath, fromFile = [], configsOfFlags = [] } = plan.compose?.options ?? plan.options;
  if (plan.isInMemory || (projectPath === undefined && !fromFile.includes('config'))) return;
  if (configsOfFlags.some((name) => OF_RETENTION.test(name))) return;
  const service = (await projectAt('.', process.env))?.read()?.service;
  const [before, now] = [service?.retention ?? {}, retentionOf(plan)];
  const name = NAMES.find((each) => before[each] !== undefined && deletesRecords(each, before[each], now[each] ?? ''));
  const folders = service?.nodeFiles?.map((file) => join(file, '..')) ?? [];
  const isSame = plan.folders.some((own) => folders.some((each) => isInside(each, realPath(own))));
  if (name === undefined || !isSame || !folders.some(hasRecords)) return;
  const flag = `--config ${shellWord(`${topicSynonyms[name]}=${now[name]}`)}`;
  refuse(
    `the topics' ${name}`,
    `would change from ${before[name]} to ${now[name]}, which can delete records in ${plan.folders.join(', ')}. To accept that, add ${flag} once`,
  );
}
