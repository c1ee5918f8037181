/** kafka-features (Kafka's FeatureCommand). */
import { compareNames, describeFeatures, updateFeatures, type FeatureUpdate } from '../../../client/index.ts';
import { METADATA_VERSION } from '../../../metadata/index.ts';
import { connectToNodes, NODE_FLAGS } from '../connecting.ts';
import { fail } from '../failures.ts';
import { messageOf } from '../java/exceptions.ts';
import { distinct } from '../java/json-file.ts';
import type { Options } from '../options/options.ts';
import { scriptWithCommands, type Command } from '../script.ts';
import type { Session } from '../session.ts';
import { featureDependencies, versionMapping } from '../storage/release-commands.ts';
import { defaultLevels, knownReleaseName, nameAndLevel, releaseLevel } from '../storage/releases.ts';

type Operation = 'upgrade' | 'downgrade' | 'disable';
type Level = readonly [name: string, level: number];

const DRY_RUN = { 'dry-run': 'only checks the change' };
const UNSAFE = { unsafe: 'also if metadata would be lost' };
const LEVEL_FLAGS = {
  'release-version <release>': 'the levels of a release, such as 4.1',
  'feature <name=level>': 'repeatable',
  'metadata <release>': 'only metadata.version; deprecated',
  ...DRY_RUN,
};

const describe: Command = {
  purpose: 'Prints the supported and the current levels.',
  flags: { 'node-id <id>': 'asks this node' },
  async run(options, session) {
    const nodeId = options.integer('node-id');
    if (nodeId !== undefined && nodeId < 0) fail(`Invalid node id ${nodeId}: must be non-negative.`);
    const { features, epoch } = await describeFeatures(await connectToNodes(options, session), nodeId);
    for (const { name, min, max, level } of features.filter(({ isSupported }) => isSupported)) {
      const text = (value: number): string =>
        (name === METADATA_VERSION ? (knownReleaseName(value) ?? `UNKNOWN ${value}`) : String(value)).padEnd(15);
      session.print(
        `Feature: ${name.padEnd(40)}  SupportedMinVersion: ${text(min)}  SupportedMaxVersion: ${text(max)}  ` +
          `FinalizedVersionLevel: ${text(level)}  Epoch: ${epoch < 0 ? '-' : epoch}`,
      );
    }
  },
};

function levelsIn(options: Options, session: Session, operation: Operation): Level[] {
  if (operation === 'disable') return options.values('feature').map((name) => [name, 0]);
  options.excludes('release-version', 'metadata', 'feature');
  const release = options.value('release-version');
  if (release !== undefined) {
    const level = releaseLevel(release);
    const others = [...defaultLevels(level)].filter(([, each]) => operation === 'downgrade' || each > 0);
    return [[METADATA_VERSION, level], ...others];
  }
  const metadata = options.value('metadata');
  if (metadata === undefined) return options.values('feature').map(nameAndLevel);
  session.print(' `metadata` flag is deprecated and may be removed in a future release.');
  return [[METADATA_VERSION, releaseLevel(metadata)], ...options.values('feature').map(nameAndLevel)];
}

const updating = (operation: Operation, purpose: string, flags: Command['flags']): Command => ({
  purpose,
  flags,
  async run(options, session) {
    const client = await connectToNodes(options, session);
    const downgrade = options.has('unsafe') ? 'unsafe downgrade' : 'downgrade';
    const updates = distinct(levelsIn(options, session, operation), ([name]) => name, 'The command line')
      .map(([name, level]): FeatureUpdate => ({ name, level, type: operation === 'upgrade' ? operation : downgrade }))
      .sort((one, other) => compareNames(one.name, other.name));
    if (updates.length === 0) fail(`You must specify at least one feature to ${operation}`);
    if (updates.some(({ level }) => level < 0)) fail('Cannot specify a negative version level.');
    const isDryRun = options.has('dry-run');
    const results = await updateFeatures(client, updates, { validateOnly: isDryRun });
    for (const { name, level, error } of results) {
      const target = operation === 'disable' ? '' : ` to ${level}`;
      session.print(
        error === undefined
          ? `${name} ${isDryRun ? 'can be' : 'was'} ${operation}d${target}.`
          : `${isDryRun ? 'Can' : 'Could'} not ${operation} ${name}${target}. ${messageOf(error)}`,
      );
    }
    const failures = results.filter(({ error }) => error !== undefined).length;
    if (failures > 0) fail(`${failures} out of ${updates.length} operation(s) failed.`);
  },
});

export const kafkaFeatures = scriptWithCommands(
  { purpose: 'Shows and changes the feature levels of a cluster.', flags: NODE_FLAGS },
  {
    describe,
    upgrade: updating('upgrade', 'Raises levels.', LEVEL_FLAGS),
    downgrade: updating('downgrade', 'Lowers levels.', { ...LEVEL_FLAGS, ...UNSAFE }),
    disable: updating('disable', 'Turns features off.', { 'feature <name>': 'repeatable', ...UNSAFE, ...DRY_RUN }),
    'version-mapping': versionMapping,
    'feature-dependencies': featureDependencies,
  },
);
