/** Says which values of a start's flags are secrets. */
import { Secret } from '../../base/index.ts';
import { isSecretConfig } from '../../config/index.ts';

export const typedConfigValue = (name: string, text: string): string | Secret =>
  isSecretConfig(name) ? new Secret(text) : text;

/** A URL can have a password, or a token in its query. */
export const flagValue = (flag: string, text: string): string | Secret =>
  flag === '--control-token' || /^[a-z\d]+:\/\/.*[@?]/is.test(text) ? new Secret(text) : text;

/** The words of a command line for a report, with `HIDDEN` in the place of each secret. */
export function withHiddenSecrets(words: readonly string[]): string[] {
  let flag = '';
  return words.map((word) => {
    const [, start = '', value = ''] = /^(--[^=]*=?|-d?c|)(.*)$/s.exec(word) ?? [];
    if (word.startsWith('-')) flag = start.replace(/=$/, '').replace(/^-d?c$|^--config-once$/, '--config');
    const [, name, text = ''] = (flag === '--config' && /^([^=]+)=(.*)$/s.exec(value)) || [];
    if (value === '') return word;
    return name === undefined
      ? `${start}${flagValue(flag, value).toString()}`
      : `${start}${name}=${typedConfigValue(name.trim(), text).toString()}`;
  });
}
