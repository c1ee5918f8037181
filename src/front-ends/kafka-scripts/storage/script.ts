/** kafka-storage (Kafka's StorageTool). */
import { randomUuid } from '../../../base/index.ts';
import { scriptWithCommands, type Command, type Script } from '../script.ts';
import { format } from './format.ts';
import { printInfo } from './info.ts';
import { directoriesOf, readNodeConfig } from './node-config.ts';
import { featureDependencies, versionMapping } from './release-commands.ts';

const info: Command = {
  purpose: 'Shows whether the directories of a node are formatted, and for which cluster.',
  flags: { 'config <file>': 'the server.properties of the node; required' },
  aliases: { c: 'config' },
  run: (options, session) => printInfo(directoriesOf(readNodeConfig(session, options.required('config'))), session),
};

const script = scriptWithCommands(
  { purpose: 'Formats and inspects the directories of a node. @FILE stands for the lines of a file.', flags: {} },
  {
    info,
    format,
    'version-mapping': versionMapping,
    'feature-dependencies': featureDependencies,
    'random-uuid': {
      purpose: 'Prints a new id.',
      flags: {},
      run: (_, session) => session.print(randomUuid(session.random)),
    },
  },
);

export const kafkaStorage: Script = async (name, args, session) => {
  const words = await Promise.all(
    args.map(async (word) => (word.startsWith('@') ? session.lines(word.slice(1)) : [word])),
  );
  return script(name, words.flat(), session);
};
