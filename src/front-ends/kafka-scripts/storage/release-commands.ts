/** The commands that kafka-storage and kafka-features share. */
import { METADATA_VERSION } from '../../../metadata/index.ts';
import type { Command } from '../script.ts';
import {
  defaultLevels,
  LATEST_STABLE_LEVEL,
  neededRelease,
  parseFeature,
  releaseLevel,
  releaseName,
} from './releases.ts';

export const versionMapping: Command = {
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

export const featureDependencies: Command = {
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
