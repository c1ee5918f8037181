/** Says which values of a start's flags are secrets. */
import { Secret } from '../base/index.ts';
import { isSecretConfig } from '../config/index.ts';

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

const SECRET_NAME = /pass(word|wd|phrase)|secret|token|jaas|credential/i;

/** For the words of another program, whose flags are unknown: hides the value of `NAME=VALUE` and `--NAME VALUE` by its name. */
export const withHiddenArguments = (words: readonly string[]): string[] =>
  words.map((word, at) => {
    const flag = /^--[\w.-]+$/.exec(words[at - 1] ?? '')?.[0] ?? '';
    const hidden = (value: string): string => new Secret(value).toString();
    if (SECRET_NAME.test(flag) && !word.startsWith('-')) return hidden(word);
    const name = word.matchAll(/(?<![\w.-])[\w.-]+=/g).find(([text]) => SECRET_NAME.test(text));
    const end = name && name.index + name[0].length;
    return end === undefined ? word : word.slice(0, end) + hidden(word.slice(end));
  });
