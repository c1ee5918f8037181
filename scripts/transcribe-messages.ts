/**
 * Generates `src/wire/messages` from the message definitions in Kafka's jars.
 *
 *   node scripts/transcribe-messages.ts JAR-OR-FOLDER...
 *
 * A folder contains Kafka's jars or unpacked definitions. The descriptions of the messages are in `message-notes.ts`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readDefinitions, type MessageDefinition } from './message-definitions.ts';
import { apis, files, leftOut } from './message-notes.ts';
import { comment, ORIGIN, sourceOf, tidy, type MessageFile } from './message-source.ts';

const target = join(import.meta.dirname, '../src/wire/messages');

const paths = process.argv.slice(2);
if (paths.length === 0) {
  console.error('usage: transcribe-messages.ts JAR-OR-FOLDER...');
  process.exit(2);
}
const definitions = readDefinitions(paths).filter(({ name }) => !(name in leftOut));
await transcribe();

async function transcribe(): Promise<void> {
  const byName = new Map(definitions.map((definition) => [definition.name, definition]));
  const take = (name: string): MessageDefinition => {
    const definition = byName.get(name);
    if (!definition) throw new Error(`no definition of ${name}`);
    byName.delete(name);
    return definition;
  };
  const requests = definitions.filter(({ type }) => type === 'request').sort((a, b) => a.apiKey - b.apiKey);
  const all: MessageFile[] = requests.map((request) => {
    const name = request.name.replace(/Request$/, '');
    const about = apis[name];
    if (about === undefined) throw new Error(`message-notes.ts has no description of ${name}`);
    return {
      path: kebab(name),
      about,
      api: name,
      messages: [request.name, `${name}Response`].map((name) => ({ definition: take(name), about: undefined })),
    };
  });
  for (const [path, { about, messages }] of Object.entries(files)) {
    const listed = Object.entries(messages).map(([name, about]) => ({ definition: take(name), about }));
    all.push({ path, about, messages: listed });
  }
  if (byName.size > 0) throw new Error(`message-notes.ts has no file for ${[...byName.keys()].join(', ')}`);

  mkdirSync(join(target, 'logs'), { recursive: true });
  for (const file of all) write(file.path, await sourceOf(file));
  write('apis', await apisSource(requests));
  write('index', await indexSource(all));
}

function write(path: string, text: string): void {
  const file = join(target, `${path}.ts`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

async function indexSource(all: readonly MessageFile[]): Promise<string> {
  const own = all.map(({ path }) => path).filter((path) => !path.includes('/'));
  const lines = own.map((path) => `export * from './${path}.ts';`);
  return tidy(["export { apis, type Api } from './apis.ts';", ...lines, "export * from './logs/index.ts';"].join('\n'));
}

/** Returns the source of the table of all APIs. */
async function apisSource(requests: readonly MessageDefinition[]): Promise<string> {
  const nameOf = (request: MessageDefinition): string => request.name.replace(/Request$/, '');
  const imports = requests.map((request) => {
    const name = nameOf(request);
    return `import { ${name} } from './${kebab(name)}.ts';`;
  });
  const rows = requests.map((request) => {
    const name = nameOf(request);
    const listeners = request.listeners.map((listener) => `'${listener}'`).join(', ');
    const unstable = request.latestVersionUnstable ? ', true' : '';
    return `api(${name}, [${listeners}]${unstable}),`;
  });
  const about = 'Every API of the broker and controller listeners, with the listeners that serve it.';
  return tidy(`${comment([about, ORIGIN])}
    import type { MessagePair } from '../schema.ts';
    ${imports.join('\n')}

    export interface Api extends MessagePair {
      readonly apiKey: number;
      /** The name of the request without "Request". */
      readonly name: string;
      /** Whether Kafka hides the latest version unless unstable.api.versions.enable is set. */
      readonly latestVersionUnstable: boolean;
      readonly listeners: readonly ('broker' | 'controller')[];
    }

    const api = ({ request, response }: MessagePair, listeners: Api['listeners'], latestVersionUnstable = false): Api => ({
      apiKey: request.apiKey,
      name: request.name.slice(0, -'Request'.length),
      request,
      response,
      latestVersionUnstable,
      listeners,
    });

    const all: readonly Api[] = [
      ${rows.join('\n  ')}
    ];

    export const apis: ReadonlyMap<number, Api> = new Map(all.map((api) => [api.apiKey, api]));
  `);
}

function kebab(name: string): string {
  return name.replaceAll(/(?<=[a-z0-9])(?=[A-Z])/g, '-').toLowerCase();
}
