import { Command } from 'commander';
import type * as Commands from '../tools/commands/index.ts';
import { exportCluster } from '../tools/contents/index.ts';

const MAX_RECORDS = 10_000;

/** @param commands loaded by the caller, because a broker does not need them */
export function exportCommand({ defineOn, wholeNumber }: typeof Commands, terminal: Commands.Terminal): Command {
  const command = new Command('export')
    .description('write the topics, configs, schemas, ACLs and quotas as a contents file, without passwords')
    .argument(
      '[file]',
      'a .yaml or .json file, which is replaced; by default, YAML is printed (docs/starting/local-cluster.md)',
    )
    .option('--records <count>', 'also write this many of the last records of each topic', wholeNumber(0, MAX_RECORDS));
  return defineOn(terminal)(command, exportCluster);
}
