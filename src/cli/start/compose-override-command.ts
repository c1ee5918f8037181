import { Command } from 'commander';
import { printOverrideFile } from '../../launch/index.ts';

export const composeOverrideCommand = (): Command =>
  new Command('compose-override')
    .description("print an override file that makes Compose run Ottla's image in place of Kafka")
    .argument('<file...>', 'the compose files; later files override earlier ones (docs/testing/compose.md)')
    .option('--image <name>', "the name of Ottla's image", 'ottla')
    .action((files: string[], { image }: { image: string }) => printOverrideFile(files, image));
