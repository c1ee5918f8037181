/** Makes compose projects from a seed, with each feature of the Compose Specification that can reach a broker. */
import type { Random } from '../../../src/base/index.ts';

export interface Generated {
  /** By their paths in the project. */
  readonly texts: Readonly<Record<string, string>>;
  /** The values of `--file`. */
  readonly files: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

const NAMES = ['A', 'B', 'C', 'D', 'E'];
const COMMAND_PARTS = [
  'kafka-topics',
  '--topic=a',
  '"b c"',
  "'d $$e'",
  'f\\ g',
  '"h\\"i"',
  '""',
  '"j\\nk"',
  '"l \\\n m"',
  '$$(n o)',
  '&& p',
  '> q',
  '\n',
];

export function generate(random: Random): Generated {
  const pick = <T>(...all: readonly T[]): T => all[random.below(all.length)] as T;
  const maybe = <T>(make: () => T, oneIn = 2): T[] => (random.below(oneIn) === 0 ? [make()] : []);
  const some = <T>(all: readonly T[]): T[] => all.filter(() => random.below(2) === 0);
  const quoted = (text: string): string => JSON.stringify(text);
  const list = (items: readonly string[]): string => `[${items.join(', ')}]`;
  const map = (pairs: readonly string[]): string => `{ ${pairs.join(', ')} }`;
  const reference = (): string => {
    const name = pick(...NAMES, 'COMPOSE_PROJECT_NAME');
    return pick(
      `$${name}`,
      `\${${name}}`,
      `\${${name}${pick(':-', '-', ':+', '+')}${pick('x', '', `\${${pick(...NAMES)}:-y}`)}}`,
      `$$${name}`,
    );
  };
  const text = (): string => pick(`v${random.below(99)}`, '', reference(), `a ${reference()}.b`);
  const envFile = (): string =>
    some(NAMES)
      .map((name) =>
        pick(
          `${name}=${text()}`,
          name,
          `export ${name}="${text()}\\n#" # c`,
          `${name}='${text()}'`,
          `${name}: ${text()} # c`,
          `# ${name}=0`,
          `${name} = u#v\t#w`,
        ),
      )
      .map((line) => line + pick('\n', '\r\n', '\n\n'))
      .join('');
  const texts: Record<string, string> = {};
  for (const folder of ['', 'parts/']) {
    for (const name of ['a.env', 'b.env', ...maybe(() => '.env')]) texts[folder + name] = envFile();
    texts[`${folder}raw.env`] = `A="${text()}" # raw\n# B=0\nC\n`;
  }

  /** @param hasTags whether it is merged into another, in which `environment` is a map */
  const service = (hasTags: boolean, ...more: string[]): string => {
    const key = (name: string, value: () => string): string[] =>
      maybe(() => `${name}: ${hasTags ? pick(value(), value(), `!override ${value()}`, '!reset null') : value()}`);
    const scalar = (): string =>
      pick(quoted(text()), quoted(text()), 'null', 'True', '1.50', '9223372036854775807', 'yes');
    const command = (): string =>
      pick(quoted(['run', ...some(COMMAND_PARTS), text()].join(' ')), list([quoted(text()), 'x y']), 'null');
    const port = 9000 + random.below(3);
    const target = (): string => pick('/data', '/etc/kafka/secrets', '/data/');
    return map([
      ...more,
      ...key('hostname', () => quoted(`h${text()}`)),
      ...key('working_dir', () => pick('/opt', '/tmp')),
      ...key('environment', () =>
        pick(
          list(some(NAMES).map((name) => quoted(pick(name, `${name}=${text()}`)))),
          map([...maybe(() => '<<: *shared'), ...some(NAMES).map((name) => `${name}: ${scalar()}`)]),
        ),
      ),
      ...key('env_file', () =>
        pick(
          'a.env',
          list(some(['b.env', './a.env', '{ path: none.env, required: false }', '{ path: raw.env, format: raw }'])),
        ),
      ),
      ...key('ports', () =>
        list(
          some([
            `${port}`,
            `"1${port}:${port}"`,
            '"127.0.0.1:8000-8001:7000-7001"',
            '"53:53/udp"',
            `"[::1]:\${PORT:-1}:${port}"`,
            `{ target: ${port}, published: "2${port}" }`,
          ]),
        ),
      ),
      ...key('volumes', () =>
        list([
          pick(
            `"records:${target()}"`,
            `"./keys:${target()}:ro"`,
            `"../up:${target()}"`,
            target(),
            `{ type: bind, source: ./long, target: ${target()} }`,
            `{ type: tmpfs, target: ${target()} }`,
          ),
        ]),
      ),
      ...key('configs', () =>
        list([
          pick(
            'inline',
            '{ source: inline, target: /server.properties }',
            '{ source: filed, target: /server.properties }',
          ),
        ]),
      ),
      ...key('secrets', () => list([pick('key', '{ source: key, target: other }')])),
      ...key('networks', () => pick('[default]', `{ default: { aliases: [${pick('a', 'b')}] } }`)),
      ...key('command', command),
      ...key('entrypoint', command),
      ...key('healthcheck', () =>
        map([pick(`test: ${quoted(`c ${text()}`)}`, 'test: [CMD, a, b]', 'test: [NONE]', 'interval: 1s')]),
      ),
      ...key('post_start', () => `[{ command: [${pick('a', 'b')}] }]`),
      ...key('profiles', () => list(some(['dev', 'test']))),
      ...key('deploy', () => `{ replicas: ${pick(1, 2)} }`),
    ]);
  };
  const file = (services: readonly string[], ...top: string[]): string =>
    [`x-shared: &shared ${map([`A: ${quoted(text())}`, 'F: 1'])}`, ...top, `services: ${map(services)}\n`].join('\n');
  const image = (): string => `image: ${quoted(`apache/kafka:${pick('4.0.0', '${TAG:-3.9.0}')}`)}`;
  texts['parts/base.yaml'] = file([`base: ${service(true, 'extends: root')}`, `root: ${service(false, image())}`]);
  texts['parts/included.yaml'] = file([`included: ${service(false, image())}`]);
  const include = pick(
    'parts/included.yaml',
    '{ path: parts/included.yaml, env_file: [a.env, b.env] }',
    '{ path: [parts/included.yaml], project_directory: . }',
  );
  const origin = pick(image(), 'extends: { file: parts/base.yaml, service: base }', 'extends: { service: other }');
  texts['compose.yaml'] = file(
    [
      `kafka: ${service(origin.startsWith('extends'), origin, ...maybe(() => 'depends_on: [db]'))}`,
      `other: ${service(false, image())}`,
      'db: { image: postgres }',
    ],
    ...maybe(() => `name: ${quoted(pick('shop', '${PROJECT:-my_shop}'))}`),
    ...maybe(() => `include: [${include}]`),
    'volumes: { records: {} }',
    `configs: { inline: { content: ${quoted(`a=${text()}`)} }, filed: { file: ./server.properties } }`,
    'secrets: { key: { file: keys/key } }',
  );
  const override = file([
    `kafka: ${service(true, ...maybe(() => 'depends_on: { db: { condition: service_healthy } }'))}`,
  ]);
  const place = pick('none', 'file', 'file', 'document');
  if (place === 'file') texts['parts/override.yaml'] = override;
  if (place === 'document') texts['compose.yaml'] += `---\n${override}`;
  const environment = Object.fromEntries(
    [...some(NAMES), ...maybe(() => 'COMPOSE_PROJECT_NAME', 5)].map((name) => [
      name,
      pick('host', name.length > 1 ? 'other' : ''),
    ]),
  );
  return { texts, files: ['compose.yaml', ...(place === 'file' ? ['parts/override.yaml'] : [])], environment };
}
