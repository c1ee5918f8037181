import { Command, Option } from 'commander';
import { testKit } from './start-command.ts';

/** The tag of the manual, because some modules of Testcontainers compare it with Confluent's versions. */
const BUILT_IMAGE = 'ottla:8.0.0';

/** The hidden command that `ottla run --containers` and `ottla-switch` start. */
export const containersCommand = (): Command =>
  new Command('serve-containers')
    .addOption(new Option('--started-by <package>').choices(['java']))
    .option('--kafka-image <name>', '', BUILT_IMAGE)
    .option('--evidence <folder>')
    .action(async (flags: { kafkaImage: string }) =>
      (await import('../../start/docker-api/index.ts')).serveContainers({ ...flags, testKit }),
    );
