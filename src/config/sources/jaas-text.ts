export type JaasOption = readonly [name: string, value: string];

/** A line break would end the text in Java's parser. */
const quoted = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;

/**
 * A value for `sasl.jaas.config`.
 * @param module a login module of Apache Kafka, such as `plain.PlainLoginModule`, or the whole name of another
 */
export function jaasText(module: string, options: readonly JaasOption[] = []): string {
  const texts = options.map(([name, value]) => ` ${/^[\w.]+$/.test(name) ? name : quoted(name)}=${quoted(value)}`);
  return `${module.split('.').length > 2 ? '' : 'org.apache.kafka.common.security.'}${module} required${texts.join('')};`;
}
