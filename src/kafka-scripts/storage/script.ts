/** kafka-storage (Kafka's StorageTool). */
import { randomUuid } from '../../base/index.ts';
import { METADATA_VERSION } from '../../metadata/index.ts';
import { scriptWithCommands, type Command, type Script } from '../script.ts';
import { format } from './format.ts';
import { printInfo } from './info.ts';
import { directoriesOf, readNodeConfig } from './node-config.ts';
import {
  defaultLevels,
  LATEST_STABLE_LEVEL,
  neededRelease,
  parseFeature,
  releaseLevel,
  releaseName,
} from './releases.ts';

const info: Command = {
  purpose: 'Shows whether the directories of a node are formatted, and for which cluster.',
  flags: { 'config <file>': 'the server.properties of the node; required' },
  aliases: { c: 'config' },
  run: (options, session) => printInfo(directoriesOf(readNodeConfig(session, options.required('config'))), session),
};

const versionMapping: Command = {
  purpose: 'Prints the feature levels of a release.',
  flags: { 'release-version <release>': 'such as 4.1; by default the latest' },
  aliases: { r: 'release-version' },
  run(options, session) {
    const release = options.value('release-version') ?? releaseName(LATEST_STABLE_LEVEL);
    const level = releaseLevel(release);
    session.print(`${METADATA_VERSION}=${level} (${release})`);
    for (const feature of defaultLevels(level)) session.print(feature.join('='));
  },
};

const levelText = (name: string, level: number): string =>
  `${name}=${level}${name === METADATA_VERSION ? ` (${releaseName(level)})` : ''}`;

const featureDependencies: Command = {
  purpose: 'Prints what a level of a feature needs.',
  flags: { 'feature <name=level>': 'required; repeatable' },
  aliases: { f: 'feature' },
  run(options, session) {
    options.required('feature');
    for (const text of options.values('feature')) {
      const feature = parseFeature(text);
      const needed = neededRelease(...feature);
      const needs =
        needed === undefined ? 'has no dependencies.' : `requires:\n    ${levelText(METADATA_VERSION, needed)}`;
      session.print(`${levelText(...feature)} ${needs}`);
    }
  },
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
