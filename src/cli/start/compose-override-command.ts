import { Command } from 'commander';
import { printOverrideFile } from '../../launch/index.ts';

export const composeOverrideCommand = (): Command =>
  new Command('compose-override')
    .description("print a file for Compose that replaces the Kafka of a compose file by Ottla's image")
    .argument('<file...>', 'the compose files, of which later ones override earlier ones (docs/testing/compose.md)')
    .option('--image <name>', "the name of Ottla's image", 'ottla')
    .action((files: string[], { image }: { image: string }) => printOverrideFile(files, image));
