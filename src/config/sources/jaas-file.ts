import type { Properties } from '../definitions/definition.ts';
import { splitList } from '../definitions/text.ts';
import { parseEndpoint } from '../effective/listeners.ts';
import type { VariableSources } from './config-providers.ts';
import { decodeTextFile } from './properties-file.ts';

const FILE = /-Djava\.security\.auth\.login\.config==?(?:file:)?(?:"([^"]+)"|(\S+))/;
const QUOTED = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`;
const COMMENT = new RegExp(String.raw`(${QUOTED})|//.*|/\*[^]*?\*/`, 'g');
/** `name { modules };` */
const SECTION = new RegExp(String.raw`([\w.-]+)\s*\{((?:${QUOTED}|[^"'}])*)\}\s*;`, 'g');
/** `module flag key=value … ;` */
const MODULE = new RegExp(String.raw`([\w.$]+)\s(?:${QUOTED}|[^"';])*;`, 'g');

const MECHANISMS: Readonly<Record<string, readonly string[]>> = {
  PlainLoginModule: ['plain'],
  ScramLoginModule: ['scram-sha-256', 'scram-sha-512'],
  OAuthBearerLoginModule: ['oauthbearer'],
  IAMLoginModule: ['aws_msk_iam'],
};

/**
 * Adds the login modules of the JAAS file in `KAFKA_OPTS` as `listener.name.<listener>.<mechanism>.sasl.jaas.config`,
 * unless that config is set. As in Kafka's JaasContext, the section `<listener>.KafkaServer` takes precedence over
 * `KafkaServer`.
 */
export function withJaasFile(
  given: Properties,
  sources: VariableSources,
): { readonly properties: Properties; readonly notes: readonly string[] } {
  const { sections, problem } = readJaasFile(sources);
  const properties = new Map(given);
  const opened = splitList(given.get('listeners') ?? '').map((each) => parseEndpoint(each)?.name ?? '');
  for (const each of [...opened, ...splitList(given.get('controller.listener.names') ?? 'CONTROLLER')]) {
    const listener = each.toLowerCase();
    const modules = sections.get(`${listener}.KafkaServer`) ?? sections.get('KafkaServer') ?? '';
    for (const [mechanism, statement] of byMechanism(modules)) {
      const name = `listener.name.${listener}.${mechanism}.sasl.jaas.config`;
      if (!properties.has(name)) properties.set(name, statement);
    }
  }
  return { properties, notes: problem === undefined ? [] : [problem] };
}

/** The login module for a mechanism in the section `KafkaClient` of the JAAS file in `KAFKA_OPTS`, if there is one. */
export function clientJaasOfFile(
  mechanism: string,
  sources: VariableSources,
): { readonly text: string | undefined; readonly problem?: string | undefined } {
  const { sections, problem } = readJaasFile(sources);
  const modules = byMechanism(sections.get('KafkaClient') ?? '');
  return { text: modules.find(([name]) => name === mechanism.toLowerCase())?.[1], problem };
}

function readJaasFile({ fs, environment }: VariableSources): {
  readonly sections: ReadonlyMap<string, string>;
  readonly problem?: string;
} {
  const [, quoted, plain] = FILE.exec(environment['KAFKA_OPTS'] ?? '') ?? [];
  const path = quoted ?? plain;
  if (path === undefined) return { sections: new Map() };
  try {
    const text = decodeTextFile(fs.readFile(path)).replace(COMMENT, (_, text?: string) => text ?? ' ');
    return { sections: new Map([...text.matchAll(SECTION)].map(([, name = '', modules = '']) => [name, modules])) };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return { sections: new Map(), problem: `${path}, the JAAS file in KAFKA_OPTS, cannot be read: ${code}` };
  }
}

const byMechanism = (modules: string): (readonly [mechanism: string, statement: string])[] =>
  [...modules.matchAll(MODULE)].flatMap(([statement, className = '']) =>
    (MECHANISMS[className.slice(className.lastIndexOf('.') + 1)] ?? []).map((name) => [name, statement] as const),
  );
