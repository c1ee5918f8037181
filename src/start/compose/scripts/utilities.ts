/** The programs that just-bash has, and the forms of them in which it differs from bash and the GNU tools. */
import { parseArgs } from 'node:util';
import { Bash, type CommandName } from 'just-bash/browser';
import { shellWord } from '../../../base/index.ts';
import { BUILT_IN } from './call-sites.ts';

export const UTILITIES =
  `echo printf cat ls mkdir mktemp rmdir touch rm cp mv ln pwd readlink head tail wc grep fgrep egrep sed awk
  sort uniq comm cut paste tr rev nl join tee find basename dirname printenv true false jq base64 diff date seq expr md5sum sha1sum
  sha256sum tac`.split(/\s+/) as CommandName[];

/** How just-bash says that it lacks a form. */
export const UNSUPPORTED =
  /(unrecognized|unknown|illegal) (option|command|predicate|function)|invalid |not (supported|implemented|available)|unsupported|(syntax|parse) error|bad substitution|command not found|^awk: /im;

const OF_CONNECTIONS = /^--(retry(-delay|-max-time)?|cacert|cert|key)$/;

/** Another spelling of the same arguments, which just-bash reads correctly. */
export function respelled(name: string, args: readonly string[]): string[] {
  if (name === 'tr')
    return args.map((word) =>
      word.replace(/\\([0-7]{1,3})|\\./g, (all, octal?: string) =>
        octal ? String.fromCharCode(parseInt(octal, 8)) : all,
      ),
    );
  // A separator of one character is no pattern.
  if (name === 'awk')
    return args.map((word, at) =>
      word.replace(args[at - 1] === '-F' ? /^[.|*+?$(){}]$/ : /(?<=^-F)[.|*+?$(){}]$/, '[$&]'),
    );
  if (name !== 'curl') return [...args];
  return args.flatMap((word, at) => {
    if ([word, args[at - 1] ?? ''].some((each) => OF_CONNECTIONS.test(each))) return [];
    if (word === '--json') return ['-H', 'Content-Type: application/json', '--data-binary'];
    return /^(--retry-.*|-k|--insecure|--no-progress-meter)$/.test(word)
      ? []
      : word.replace(/^--fail-with-body$/, '--fail');
  });
}

const answers = new Map<string, boolean>();

/** Whether the program reads standard input. just-bash tells that only of a descriptor, so it runs once more, without any files. */
export async function readsInput(name: string, args: readonly string[]): Promise<boolean> {
  if (name === 'curl') return args.some((word) => /@(-|\/dev\/stdin)$/.test(word));
  if (BUILT_IN.has(name)) return false;
  const script = `{ ${[name, ...args].map(shellWord).join(' ')} <&3; read -u 3; } 3<<<x`;
  if (!answers.has(script))
    answers.set(script, (await new Bash({ commands: [name as CommandName] }).exec(script)).exitCode !== 0);
  return answers.get(script) === true;
}

/** just-bash sorts as a dictionary does, and the images by bytes. */
function sortsAsBytes(text: string): boolean {
  const characters = [...new Set(text)].sort();
  return characters.every((each, at) => at === 0 || each.localeCompare(characters[at - 1] ?? '') > 0);
}

function sorted(args: readonly string[], output: string): string | undefined {
  const flags = args.filter((word) => /^-./.test(word)).join(' ');
  if (/^(-[ru]+ ?)*$/.test(flags)) {
    const lines = output.split('\n').slice(0, -1);
    lines.sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
    return (flags.includes('r') ? lines.reverse() : lines).map((line) => `${line}\n`).join('');
  }
  const separator = /(?:^| )-\w*?t ?(.)/.exec(args.join(' '))?.[1] ?? '\n';
  return !/-\w*o/.test(flags) && sortsAsBytes(output.replaceAll(separator, '').replace(/\s/g, '')) ? output : undefined;
}

/** The output of the GNU tool, from that of just-bash. Undefined for a form that just-bash misreads. */
export async function correctedOutput(
  name: string,
  args: readonly string[],
  output: string,
  inputOf: (files: readonly string[]) => Promise<string>,
): Promise<string | undefined> {
  if (name === 'sed' && args.some((word) => /\\[ULul]/.test(word))) return undefined;
  if (name === 'sort') return sorted(args, output);
  if (name === 'jq' && /\b(sort|unique|group_by)/.test(args.join()) && !sortsAsBytes(output.replace(/[^\w.-]/g, '')))
    return undefined;
  if (name === 'expr' && /\d{16}/.test([...args, output].join())) return undefined;
  if (name === 'printf' && args.some((word) => /^-?\d{16,}$/.test(word) && !output.includes(word))) return undefined;
  if (name === 'printf' && args.some((word) => word.includes('%q'))) return output.replaceAll('\\=', '=');
  if (name !== 'cut') return output;
  const text = { type: 'string' } as const;
  const { values, positionals } = parseArgs({ args: [...args], options: { d: text, f: text, c: text }, strict: false });
  if (values.f === undefined || 's' in values) return output;
  // A line without the delimiter is printed whole.
  const lines = (await inputOf(positionals)).split('\n');
  return output
    .split('\n')
    .map((cut, at, all) =>
      at === all.length - 1 || lines[at]?.includes(String(values.d ?? '\t')) !== false ? cut : lines[at],
    )
    .join('\n');
}

/** The commands that `xargs` runs; undefined for a form that is not known. That of just-bash ignores quotes and exported variables. */
export function xargsCommands(args: readonly string[], input: string): string[][] | undefined {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const options = { I: text, n: text, L: text, P: text, d: text, r: flag, t: flag, 0: flag };
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
  const start = tokens.find(({ kind }) => kind === 'positional')?.index ?? args.length;
  const given = new Map(
    tokens.flatMap((each) => (each.kind === 'option' && each.index < start ? [[each.name, each.value]] : [])),
  );
  const separator = given.has('0') ? '\0' : given.get('d')?.replace('\\n', '\n');
  const mark = given.get('I');
  const word = /(?:"[^"\n]*"|'[^'\n]*'|\\.|[^\s"'\\])+/g;
  const isMalformed = separator === undefined ? /\S/.test(input.replace(word, '')) : separator.length !== 1;
  if (isMalformed || [...given.keys()].some((name) => !(name in options)) || (given.has('L') && /[ \t]$/m.test(input)))
    return undefined;
  const unquoted = (item: string): string => item.replace(/"([^"]*)"|'([^']*)'|\\(.)/g, '$1$2$3');
  const lines =
    separator === undefined
      ? (input.match(/\S.*/g) ?? []).map((line) =>
          (mark === undefined ? (line.match(word) ?? []) : [line]).map(unquoted),
        )
      : input.split(separator).flatMap((item, at, all) => (item === '' && at === all.length - 1 ? [] : [[item]]));
  const command = start < args.length ? args.slice(start) : ['echo'];
  if (mark !== undefined) return lines.map(([item]) => command.map((each) => each.split(mark).join(item)));
  const units = given.has('L') ? lines : lines.flat().map((item) => [item]);
  const size = Number(given.get('L') ?? given.get('n') ?? Math.max(units.length, 1));
  if (!(size >= 1)) return undefined;
  const length = Math.max(Math.ceil(units.length / size), Number(!given.has('r')));
  return Array.from({ length }, (_, at) => [...command, ...units.slice(at * size, (at + 1) * size).flat()]);
}
