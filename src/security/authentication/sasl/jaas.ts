/** A login module with its options, from `sasl.jaas.config`. */
export interface JaasModule {
  /** Name of the Java class. */
  readonly module: string;
  readonly options: ReadonlyMap<string, string>;
}

/** Space or a comment, a text in quotes, one of `=` and `;`, or a word. */
const TOKEN = /\s+|\/\/.*|\/\*[^]*?(?:\*\/|$)|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([=;])|((?:(?!\/\*)[^\s=;"'])+)/y;
const FLAGS: ReadonlySet<string> = new Set(['required', 'requisite', 'sufficient', 'optional']);
/** The escapes of java.io.StreamTokenizer: an octal code, or a character. */
const ESCAPE = /\\(?:([0-3][0-7]{2}|[0-7]{1,2})|(.))/gs;
const CONTROLS: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

interface Token {
  readonly text: string;
  readonly isSign: boolean;
}

/**
 * Reads `module flag key=value ... ;` (JaasConfig). Returns an error message if it is not exactly one module in this form. The
 * message contains no part of the text, because the text has passwords.
 */
export function readJaas(text: string): JaasModule | string {
  const tokens: Token[] = [];
  const all = text.trim();
  for (let at = 0; at < all.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at;
    const match = TOKEN.exec(all);
    if (match === null) return 'a quotation mark is missing';
    const [, double, single, sign, word] = match;
    const quoted = double ?? single;
    if ((quoted ?? sign ?? word) === undefined) continue;
    const unescaped = quoted?.replace(ESCAPE, (_, octal?: string, letter: string = '') =>
      octal === undefined ? (CONTROLS[letter] ?? letter) : String.fromCharCode(parseInt(octal, 8)),
    );
    tokens.push({ text: unescaped ?? sign ?? word ?? '', isSign: sign !== undefined });
  }
  const [module, flag, ...rest] = tokens;
  if (module === undefined || module.isSign) return 'it does not begin with the name of a login module';
  if (!FLAGS.has(flag?.text.toLowerCase() ?? '')) return 'after the login module, a flag such as "required" is missing';
  const options = new Map<string, string>();
  while (rest[0]?.isSign === false) {
    const [key, equals, value] = rest.splice(0, 3);
    if (equals?.text !== '=' || !equals.isSign || value === undefined || value.isSign)
      return `option ${options.size + 1} is not of the form key="value"`;
    options.set((key as Token).text, value.text);
  }
  if (rest[0]?.text !== ';') return 'it does not end with a semicolon';
  if (rest.length > 1) return 'it has more than one login module';
  return { module: module.text, options };
}

/** The options whose names begin with the prefix, without it. */
export const optionsAfter = (prefix: string, { options }: JaasModule): [name: string, value: string][] =>
  [...options].filter(([name]) => name.startsWith(prefix)).map(([name, value]) => [name.slice(prefix.length), value]);
