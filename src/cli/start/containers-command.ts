import { Command, Option } from 'commander';
import { messageOf } from '../../base/index.ts';
import { readContents } from '../../operations/contents/index.ts';
import { projectFileOf } from '../../project/index.ts';
import { clusterOf, type StartFlags } from '../../settings/index.ts';
import { parseImages, testKit } from './start-command.ts';

/** The tag of the manual, because some modules of Testcontainers compare it with Confluent's versions. */
const BUILT_IMAGE = 'ottla:8.0.0';

/** The hidden command that `--containers` and `ottla-switch` start. */
export const containersCommand = (): Command =>
  new Command('serve-containers')
    .addOption(new Option('--started-by <package>').choices(['java']))
    .option('--kafka-image <name>', '', BUILT_IMAGE)
    .option('--evidence <folder>')
    .option('--images <name=image>', '', parseImages)
    .option('--socket <path>')
    .option('--as <release>')
    .option('--strict')
    .action(async (flags: { kafkaImage: string; startedBy?: 'java' }) => {
      const images = flags.startedBy && (await imagesOfProject());
      const { serveContainers } = await import('../../docker-api/index.ts');
      return serveContainers({ ...flags, ...(images && { images }), testKit });
    });

/** `ottla-switch` needs nothing else from the project's file, so it continues if the file cannot be read. */
async function imagesOfProject(): Promise<StartFlags['images']> {
  const path = projectFileOf('.');
  try {
    return path === undefined ? undefined : clusterOf(await readContents([path], process.env, path)).images;
  } catch (error) {
    return void process.stderr.write(`ottla: cluster.images has no effect: ${messageOf(error)}\n`);
  }
}
