import { decodeLeniently, FileError, NOT_TEXT } from '../../base/index.ts';
import type { Properties } from '../definitions/definition.ts';
import { splitList } from '../definitions/text.ts';
import { parseEndpoint } from '../effective/listeners.ts';
import type { VariableSources } from './config-providers.ts';

const FILE = /-Djava\.security\.auth\.login\.config==?(?:file:)?(?:"([^"]+)"|(\S+))/;
const QUOTED = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`;
const COMMENT = new RegExp(String.raw`(${QUOTED})|//.*|/\*[^]*?\*/`, 'g');
/** `name { modules };` */
const SECTION = new RegExp(String.raw`([\w.-]+)\s*\{((?:${QUOTED}|[^"'}])*)\}\s*;`, 'g');
/** `module flag key=value … ;` */
const MODULE = new RegExp(String.raw`([\w.$]+)\s(?:${QUOTED}|[^"';])*;`, 'g');
/** `${name}` stands for a system property of Java (ConfigFile). */
const VARIABLE = /\$\{([^{}]+)\}/g;
const SYSTEM_PROPERTY = /(?<!\S)-D([^\s=]+)=(\S*)/g;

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
  const options = environment['KAFKA_OPTS'] ?? '';
  const [, quoted, plain] = FILE.exec(options) ?? [];
  const path = quoted ?? plain;
  if (path === undefined) return { sections: new Map() };
  try {
    const text = decodeLeniently(fs.readFile(path)).replace(COMMENT, (_, text?: string) => text ?? ' ');
    // As in Java, a comment may have any encoding.
    if (/[\0\ufffd]/.test(text)) throw new FileError(NOT_TEXT, 'read', path);
    const expanded = withSystemProperties(text, options);
    const sections = new Map([...expanded.matchAll(SECTION)].map(([, name = '', modules = '']) => [name, modules]));
    // The name of a variable must not become a password.
    const used = [...sections].filter(([name]) => /Kafka(Server|Client)$/.test(name));
    const [unset] = used.flatMap(([name, modules]) =>
      byMechanism(modules).some(([, statement]) => statement.match(VARIABLE) !== null) ? name : [],
    );
    if (unset === undefined) return { sections };
    const problem = `${path}, the JAAS file in KAFKA_OPTS, is not used: ${unset} has a \${variable} that no -D option sets`;
    return { sections: new Map(), problem };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return { sections: new Map(), problem: `${path}, the JAAS file in KAFKA_OPTS, cannot be read: ${code}` };
  }
}

function withSystemProperties(text: string, options: string): string {
  const values = new Map([...options.matchAll(SYSTEM_PROPERTY)].map(([, name, value]) => [name, value]));
  return text.replace(VARIABLE, (variable, name: string) => values.get(name)?.replace(/["'\\]/g, '\\$&') ?? variable);
}

const byMechanism = (modules: string): (readonly [mechanism: string, statement: string])[] =>
  [...modules.matchAll(MODULE)].flatMap(([statement, className = '']) =>
    (MECHANISMS[className.slice(className.lastIndexOf('.') + 1)] ?? []).map((name) => [name, statement] as const),
  );
