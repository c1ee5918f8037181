import { Command, InvalidArgumentError } from 'commander';
import type { RebuildCommandOptions } from './rebuild.ts';

const MAX_NODE_ID = 2 ** 31 - 1;

/** `ottla controller`: works on the folder of a stopped controller. */
export function controllerCommand(): Command {
  return new Command('controller').description('recover the folder of a stopped controller').addCommand(
    new Command('rebuild')
      .description("rebuild a lost or outdated controller folder from the brokers' copies of the metadata")
      .argument('<folder>', 'the data folder of the controller, or of a cluster that was started with --brokers')
      .option(
        '--from <folder...>',
        'for each broker and each other voter, a folder with its meta.properties and __cluster_metadata-0',
      )
      .option('--node-id <id>', 'node.id of the controller, if its folder has no meta.properties', nodeId)
      .option('--without <id...>', 'brokers whose copies are lost', (text, ids: number[] = []) => [
        ...ids,
        ...text.split(',').map(nodeId),
      ])
      .option('--execute', 'write the folder; otherwise only show what it would contain')
      .action(async (folder: string, options: RebuildCommandOptions) => {
        const { rebuild } = await import('./rebuild.ts');
        rebuild(folder, options);
      }),
  );
}

function nodeId(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_NODE_ID) return Number(text);
  throw new InvalidArgumentError(`A node id is a whole number from 0 to ${MAX_NODE_ID}.`);
}
