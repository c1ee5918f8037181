import { InvalidArgumentError, Command, Option } from 'commander';
import { canBeHidden, describeTopics } from '../../client/index.ts';
import { KEY_HASHES, knownStateOf, MAX_LAST, parseColumns, parseFilter } from '../../schemas/readable-records/index.ts';
import type { Define } from '../session/action.ts';
import { duration, listOf, repeated, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { Consuming } from './consuming.ts';
import { asFlag, withFilter } from './filtering.ts';
import type { ConsumeOptions } from './reading.ts';
import { FIELD_NAMES, unescaped } from './record-formats.ts';
import { importOptions, readSchemaFiles, schemaFileOptions } from './schema-files.ts';

const anyNumber = wholeNumber(0, Number.MAX_SAFE_INTEGER);

export function consumeCommand(define: Define): Command {
  const command: Command = new Command('consume')
    .description('print records: by default all that the topics have now')
    .argument('[topic...]')
    .addOption(
      new Option('--all-topics', 'read each topic that is not internal, and print as --long does').conflicts([
        'group',
        'partition',
        'offset',
        'keyPartition',
      ]),
    )
    .option('-f, --follow', 'keep printing new records')
    .addOption(
      new Option('-n, --last <count>', 'start with the newest records of all partitions, sorted by time')
        .argParser(wholeNumber(0, MAX_LAST))
        .conflicts('group'),
    )
    .option('--from <time>', 'such as 2026-03-01T12:00:00Z, 15m for 15 minutes ago, earliest, or now')
    .addOption(
      new Option('-o, --offset <number>', 'start at this offset').argParser(offset).conflicts(['from', 'group']),
    )
    .addOption(new Option('--until <time>', 'end before this time').conflicts(['follow', 'idle']))
    .addOption(
      new Option(
        '--catch-up',
        'also read records that arrive meanwhile, so that compaction cannot hide a key',
      ).conflicts(['follow', 'idle', 'until', 'last', 'group']),
    )
    .option('--max <count>', 'end after this number of records', anyNumber)
    .option('--idle <duration>', 'follow, and end when no record arrives for this time', duration)
    .addOption(
      new Option('-p, --partition <numbers>', 'only these partitions')
        .argParser(listOf(wholeNumber(0)))
        .conflicts('group'),
    )
    .option('-g, --group <group>', 'join a group: continue at its offsets, and commit')
    .option('-k, --key <text>', 'only records with this key; can be repeated', repeated(String))
    .option('-H, --header <name[=value]>', 'only records with this header; can be repeated', repeated(String))
    .option('--value <text>', 'only values that contain this text; can be repeated', repeated(String))
    .option('--match <regex>', 'only values that match; (?i) at its start ignores letter case', regularExpression)
    .option(
      '--filter <search>',
      "only records that match, as in the console: '$.total > 100 and key == 42'",
      asFlag(parseFilter),
    )
    .addOption(
      new Option(
        '--key-partition [hash]',
        'read only the partition of --key, as this hash function of producers chooses it',
      )
        .choices(KEY_HASHES)
        .preset(KEY_HASHES[0])
        .conflicts(['partition', 'group']),
    )
    .option('--uncommitted', 'include open and aborted transactions')
    .option('--json', 'print each record as a line of JSON, which `produce --json` reads')
    .addOption(new Option('-l, --long', 'print time, partition, offset, key and headers too').conflicts('json'))
    .addOption(
      new Option('--format <template>', `such as '%k\\t%v\\n': ${FIELD_NAMES}`)
        .argParser(unescaped)
        .conflicts(['json', 'long']),
    )
    .addOption(
      new Option('--csv', 'print CSV with topic, partition, offset, time, key and value').conflicts([
        'json',
        'long',
        'format',
      ]),
    )
    .addOption(
      new Option(
        '--columns <fields>',
        "print CSV with these fields or headers instead of the value: '$.id, header:trace'",
      )
        .argParser(asFlag(parseColumns))
        .conflicts(['json', 'long', 'format']),
    )
    .option('--raw', 'do not decode through the schema registry')
    .addOption(new Option('--from-beginning').hideHelp())
    .on('option:from-beginning', () =>
      command.error(
        "error: unknown option '--from-beginning': consume starts at the beginning by default. Use --follow to keep reading, and --from earliest to override auto.offset.reset.",
      ),
    );
  for (const option of [...schemaFileOptions('decode'), ...importOptions()]) command.addOption(option.conflicts('raw'));
  command
    .option('--value-message <name>', 'the Protobuf message of that file (default: the first)')
    .option('--key-message <name>', 'likewise for keys');
  return define(command, async (session, named: string[], given: ConsumeOptions) => {
    if (named.length > 0 === (given.allTopics === true))
      throw new UsageError(named.length > 0 ? '--all-topics takes no topic' : 'name a topic, or add --all-topics');
    const topics = given.allTopics === true ? await allTopics(session) : named;
    if (topics.length === 0) return;
    const options = { ...given, ...(given.allTopics && { long: true }) };
    for (const part of ['key', 'value'] as const)
      if (options[`${part}Message`] !== undefined && options[`${part}SchemaFile`] === undefined)
        throw new UsageError(`--${part}-message needs --${part}-schema-file`);
    await new Consuming(
      session,
      await session.client(),
      await session.properties(),
      await withFilter(session, topics, options),
      await readSchemaFiles(session, options),
    ).run(topics);
  });
}

async function allTopics(session: Session): Promise<string[]> {
  const client = await session.client();
  const names = (await describeTopics(client))
    .filter(({ name, isInternal }) => !isInternal && knownStateOf(name) === undefined)
    .map(({ name }) => name);
  if (await canBeHidden(client, 'Topic')) session.output.note('Topics that no ACL lets you describe are left out.');
  else if (names.length === 0) session.output.note('The cluster has no topics.');
  return names.sort();
}

/** Names the equivalent of each form of kcat's -o. */
function offset(text: string): number {
  const [, count] = /^-(\d+)$/.exec(text) ?? [];
  const [, bound, time] = /^([se])@(\d+)$/.exec(text) ?? [];
  const refuse = (advice: string): never => {
    throw new InvalidArgumentError(advice);
  };
  if (count !== undefined) refuse(`Use --last ${count} for the newest records; it counts all partitions together.`);
  if (time !== undefined) refuse(`Use ${bound === 's' ? '--from' : '--until'} ${time}.`);
  if (/^(beginning|earliest|start|oldest)$/i.test(text)) refuse('Use --from earliest, which is the default.');
  if (/^(end|latest|newest)$/i.test(text)) refuse('Use --from now.');
  if (/^stored$/i.test(text)) refuse('Use --group to continue at the offsets of a group.');
  return anyNumber(text);
}

function regularExpression(text: string): RegExp {
  try {
    return text.startsWith('(?i)') ? new RegExp(text.slice(4), 'i') : new RegExp(text);
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}
