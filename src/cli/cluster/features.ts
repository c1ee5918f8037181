import type { Command } from 'commander';
import { allSucceeded, describeFeatures, updateFeatures } from '../../client/index.ts';
import { defaultCommand, PREVIEW, type Define } from '../session/action.ts';
import { assignment, repeated, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

const INT16_MAX = 0x7fff;

interface Wanted {
  readonly name: string;
  /** Default: the highest. */
  readonly level?: number;
}

export function addFeaturesCommand(cluster: Command, define: Define): void {
  const features = cluster.command('features').description('show or raise feature levels, such as metadata.version');
  define(defaultCommand(features, 'list'), list).description('show the current and the supported levels');
  define(features.command('upgrade'), upgrade)
    .description('preview or raise levels; nodes that do not support them cannot join afterwards')
    .argument(
      '[feature...]',
      'NAME=LEVEL, or NAME for its highest level; default: all except kraft.version',
      repeated(wantedLevel),
    )
    .option('--execute', 'raise the levels');
}

function wantedLevel(text: string): Wanted {
  if (!text.includes('=')) return { name: text };
  const [name, level] = assignment(text);
  return { name, level: wholeNumber(0, INT16_MAX)(level) };
}

async function list(session: Session): Promise<void> {
  const { features } = await describeFeatures(await session.client());
  const rows = features.map(({ name, level, min, max }) => ({ name, level, min, max }));
  await session.output.list(rows, (row) => row, 'The cluster has no features.');
}

async function upgrade(
  session: Session,
  named: readonly Wanted[],
  { execute = false }: { readonly execute?: boolean },
): Promise<void> {
  const client = await session.client();
  const { features } = await describeFeatures(client);
  // A higher kraft.version needs other configs on all nodes (KIP-853).
  const raisable = features.filter(({ name, level, max }) => level < max && name !== 'kraft.version');
  const wanted: readonly Wanted[] = named.length > 0 ? named : raisable.map(({ name }) => ({ name }));
  const changes = wanted
    .map(({ name, level }) => {
      const feature = features.find((each) => each.name === name);
      if (feature === undefined)
        throw new UsageError(
          `${name} is not a feature: expected one of ${features.map((each) => each.name).join(', ')}`,
        );
      return { name, before: feature.level, level: level ?? Math.max(feature.level, feature.max) };
    })
    .filter(({ before, level }) => before !== level);
  const updates = changes.map((each) => ({ ...each, type: 'upgrade' as const }));
  if (updates.length > 0) allSucceeded(await updateFeatures(client, updates, { validateOnly: !execute }));
  await session.output.list(changes, (each) => each, 'There is no level to raise.');
  if (changes.length > 0 && !execute) session.output.note(PREVIEW);
}
