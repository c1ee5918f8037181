import { Command } from 'commander';
import { holdProcess, messageOf, realPath, Repository, writeNamedFile } from '../../base/index.ts';
import { exitWith, isUserError } from '../../process/index.ts';
import { PROJECT_FILE } from '../../project/index.ts';
import { isAccessible, resolveStart, type ComposeOptions } from '../../settings/index.ts';
import { say } from './action.ts';

export const initCommand = (): Command =>
  new Command('init')
    .description(`write an ${PROJECT_FILE} with the settings and topics of this project (docs/starting/project.md)`)
    .action(() => holdProcess(init()).catch(exitWith));

/** In the order in which Compose looks for them. */
const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const JSON_SCHEMA = 'node_modules/ottla/docs/reference/contents.schema.json';

const WITHOUT_COMPOSE = [
  '  # port: auto # free ports, so that git worktrees run side by side; see `ottla status --env`',
  '  # brokers: 3',
  "  # as: '3.9' # the release of your Apache Kafka",
  '  # secure: true # TLS and a password',
];

async function init(): Promise<void> {
  if (isAccessible(PROJECT_FILE)) throw new Error(`${realPath(PROJECT_FILE)} exists already, and stays as it is`);
  const compose = COMPOSE_FILES.find(isAccessible);
  const problem = compose && (await problemOf(compose));
  const lines = [
    ...(isAccessible(JSON_SCHEMA) ? [`# yaml-language-server: $schema=${JSON_SCHEMA}`] : []),
    '# The Kafka of this project. `ottla start`, `ottla run` and `ottla hunt` read this file.',
    `# \`ottla export ${PROJECT_FILE} -b HOST:PORT\` brings the rules and topics of a cluster into it.`,
    'cluster: # as the flags of `ottla start`, which take precedence',
    ...(compose === undefined ? [] : [`  ${problem === undefined ? '' : '# '}compose: ${compose}`]),
    ...(compose !== undefined && problem === undefined ? [] : WITHOUT_COMPOSE),
    '  # config:',
    '  #   auto.create.topics.enable: false',
    'topics:',
    '  # - orders',
    '  # - { name: payments, partitions: 3 }',
  ];
  writeNamedFile(PROJECT_FILE, `${lines.join('\n')}\n`);
  say(
    `Wrote ${realPath(PROJECT_FILE)}. Check it in, and start the broker with \`ottla start -d\`.`,
    ...(compose === undefined
      ? []
      : problem === undefined
        ? [`It starts the Kafka of ${compose}.`]
        : [`${compose} is only a comment there: ${problem}`]),
  );
}

/** Why Ottla cannot start the Kafka of this file. */
async function problemOf(file: string): Promise<string | undefined> {
  const { readCompose } = await import('../../containers/compose/index.ts');
  const options = resolveStart({ compose: [file], metrics: true, schemaRegistry: true }, 'start') as ComposeOptions;
  const origin = { repository: Repository.around('.') ?? new Repository('.'), place: () => PROJECT_FILE };
  return readCompose({ ...options, origins: new Map([['compose', origin]]) }, process.env).then(
    () => undefined,
    (error: unknown) => {
      if (!isUserError(error)) throw error;
      return messageOf(error);
    },
  );
}
