import { Command } from 'commander';
import { parseBrokerCount, parseConfigs } from '../start/start-command.ts';
import { DEFAULT_DATA_DIR } from '../../settings/index.ts';
import type { RestoreOptions } from './run-restore.ts';

/** `ottla restore`: makes the data folder of a new cluster from remote storage. */
export function restoreCommand(): Command {
  return new Command('restore')
    .description('make a new cluster from the remote storage of a lost one (docs/operating/restore.md)')
    .option('--remote-storage <location>', 's3://bucket/prefix or a folder, as for `ottla start`')
    .option('-d, --data-dir <folder>', `an empty folder for the new cluster (default ${DEFAULT_DATA_DIR})`)
    .option('--brokers <count>', 'make the folder for `ottla start --brokers`', parseBrokerCount)
    .option('--properties <file>', 'a server.properties file with the configs of the remote storage')
    .option('-c, --config <name=value...>', 'a config of the remote storage; may be repeated', parseConfigs)
    .option('--read-only', 'only read the remote storage; the original cluster remains its owner')
    .option('--keep-records', 'turn off the retention of tiered topics, so that no restored record expires')
    .option('--allow-expired', 'restore although the new cluster will delete records that are beyond their retention')
    .option('--snapshot <name>', 'restore an earlier snapshot, without later uploads; the preview lists the names')
    .option('--execute', 'write the folder; otherwise only show what it would contain')
    .action(async (options: RestoreOptions) => {
      const { runRestore } = await import('./run-restore.ts');
      await runRestore(options);
    });
}
