import { Command, InvalidArgumentError, Option } from 'commander';
import type { Terminal } from '../../base/index.ts';
import { defineOn } from '../session/action.ts';
import { repeated, wholeNumber } from '../session/arguments.ts';
import { topicPattern } from '../admin/topic-deletion.ts';
import { DEFAULT_DATA_DIR } from '../../settings/index.ts';
import { parseBrokerCount } from '../start/start-command.ts';
import type { CloneOptions } from './run-clone.ts';

function parseVoters(text: string): number[] {
  const ids = text.split(',').map((id) => (/^\s*\d{1,9}\s*$/.test(id) ? Number(id) : NaN));
  if (ids.some(Number.isNaN) || new Set(ids).size < ids.length)
    throw new InvalidArgumentError('expected different node ids with commas, such as 1,2,3');
  return ids.sort((one, other) => one - other);
}

export function cloneCommand(terminal: Terminal): Command {
  const patterns = repeated((text) => (topicPattern(text), text));
  const part = [
    new Option('--topic <pattern>', 'only topics whose whole name matches; can be repeated').argParser(patterns),
    new Option('--exclude-topic <pattern>', 'leave these topics out; can be repeated').argParser(patterns),
    new Option('--group <pattern>', 'only the offsets of these groups; can be repeated').argParser(patterns),
    new Option('--last <count>', 'only the newest records of each partition')
      .argParser(wholeNumber(1))
      .conflicts(['since', 'records']),
    new Option('--since <time>', 'only records from this time on, such as 1d or 2026-03-01T12:00:00Z').conflicts(
      'records',
    ),
    new Option('--no-records', 'only topics, configs, schemas, groups, ACLs and quotas'),
    new Option('--keep-records', 'turn retention and compaction off, so that nothing expires'),
    new Option('--skip-denied', 'skip the topics, groups and configs that the user may not read'),
  ];
  const command = new Command('clone')
    .description('copy any Kafka cluster into the folder of a new one, with the same offsets (docs/operating/clone.md)')
    .option('-d, --data-dir <folder>', `an empty folder, or the folder of an earlier run (default ${DEFAULT_DATA_DIR})`)
    .option('--brokers <count>', 'make the folder for `ottla start --brokers`', parseBrokerCount)
    .addOption(
      new Option(
        '--voters <ids>',
        'make a folder for each of these node ids, such as 1,2,3; each node will be a broker and a controller',
      )
        .argParser(parseVoters)
        .conflicts('brokers'),
    )
    .option('--execute', 'write the folder; otherwise only show what would be copied')
    .addOption(
      new Option('--verify', 'compare the folder with the source; exit with 0 only if it lacks nothing').conflicts(
        'execute',
      ),
    )
    .addOption(
      new Option('--verify-all', 'like --verify, but also read the records that were verified before').conflicts(
        'execute',
      ),
    )
    .option('--throttle <bytes>', 'bytes per second to read at most', wholeNumber(1024, Number.MAX_SAFE_INTEGER));
  for (const option of part) command.addOption(option.helpGroup('What is copied:'));
  return defineOn(terminal)(command, async (session, options: CloneOptions) => {
    const { runClone } = await import('./run-clone.ts');
    await runClone(session, options);
  });
}
