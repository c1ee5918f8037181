export type JaasOption = readonly [name: string, value: string];

/** A line break would end the text in Java's parser. */
const quoted = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;

const optionText = ([name, value]: JaasOption): string =>
  ` ${/^[\w.]+$/.test(name) ? name : quoted(name)}=${quoted(value)}`;

/** Adds an option to a value of `sasl.jaas.config`. */
export const withJaasOption = (text: string, option: JaasOption): string =>
  text.replace(/;\s*$/, () => `${optionText(option)};`);

/**
 * A value for `sasl.jaas.config`.
 * @param module a login module of Apache Kafka, such as `plain.PlainLoginModule`, or the whole name of another
 */
export function jaasText(module: string, options: readonly JaasOption[] = []): string {
  const texts = options.map(optionText);
  return `${module.split('.').length > 2 ? '' : 'org.apache.kafka.common.security.'}${module} required${texts.join('')};`;
}

/** An option of Ottla's login modules. Its value is the key of `generatedPassword`. */
export const PASSWORD_KEY_OPTION = 'ottla_password_key';

/** The password stays the same over restarts, and reveals nothing about the key. */
export const generatedPassword = (key: string, user: string): string =>
  process.getBuiltinModule('node:crypto').createHmac('sha256', key).update(user).digest('base64url');
