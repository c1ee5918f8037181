/** Runs the utilities of just-bash as the GNU tools run. */
import type { ExecResult, ResolvedCommandContext } from 'just-bash/browser';
import { argumentsOf, HAS_SCRIPT, SED_COMMAND } from './forms.ts';

const FILTER = /^(cat|head|tail|wc|cut|sort|uniq|paste|base64|grep|sed|awk|jq)$/;
/** No connection is opened, so these flags of curl have no effect. */
const OF_CONNECTIONS = /^(--retry.*|--cacert|--insecure|-k|--no-progress-meter)$/;

export function readsInput(name: string, args: readonly string[]): boolean {
  if (name === 'curl') return args.some((word) => /@(-|\/dev\/stdin)$/.test(word));
  const { flags, operands } = argumentsOf(name, args);
  const hasFiles = (operands.length > 0 && !operands.includes('-')) || (name === 'jq' && new Map(flags).has('-n'));
  return name === 'tr' || name === 'tee' || (FILTER.test(name) && !hasFiles);
}

/** just-bash takes the backslashes out of a replacement twice. */
const withDoubledBackslashes = (script: string): string =>
  script.replace(SED_COMMAND, (all, ...more: unknown[]) => {
    const { replacement = '' } = more.at(-1) as Record<string, string | undefined>;
    return all.slice(0, all.length - replacement.length) + replacement.replaceAll('\\\\', '$&$&');
  });

/** Gives each flag and value a word of its own, because just-bash misreads some that share one. */
function respelled(name: string, args: readonly string[]): string[] {
  if (!/^(grep|sed|awk|cut|curl)$/.test(name)) return [...args];
  const { flags, script, operands } = argumentsOf(name, args);
  const words = flags.flatMap(([flag, value]) => {
    if (OF_CONNECTIONS.test(flag) || (flag === '-e' && name === 'sed')) return [];
    if (flag === '--json') return ['-H', 'Content-Type: application/json', '--data-binary', value ?? ''];
    // For awk, a separator of one character is no pattern.
    return [flag.replace('-with-body', '')].concat(
      (flag === '-F' ? value?.replace(/^[.|*+?$(){}]$/, '[$&]') : value) ?? [],
    );
  });
  const ofScript = {
    sed: ['-e', withDoubledBackslashes(script)],
    awk: [script],
    grep: words.includes('-e') ? [] : ['-e', script],
  }[name];
  // just-bash would choose https.
  const urls = operands.map((each) => (each.includes('://') ? each : `http://${each}`));
  return [...words, ...(ofScript ?? []), ...(name === 'curl' ? urls : operands)];
}

/** Undefined if just-bash has failed in the script of a utility, where the GNU tool might not. */
export async function runUtility(
  name: string,
  args: readonly string[],
  { origCommand }: ResolvedCommandContext,
): Promise<ExecResult | undefined> {
  const result = await origCommand?.(respelled(name, args));
  const isOfFile = /: No such file or directory\n$/.test(result?.stderr ?? '');
  if (result === undefined || (HAS_SCRIPT.test(name) && result.stderr !== '' && !isOfFile)) return undefined;
  const { flags: given, operands } = argumentsOf(name, args);
  const flags = new Map(given);
  const lines = result.stdout.split('\n').slice(0, -1);
  const printed = (all: string[]): ExecResult => ({ ...result, stdout: all.map((line) => `${line}\n`).join('') });
  if (name === 'sort' && !flags.has('-n')) {
    // just-bash sorts as a dictionary does, and the images by bytes.
    lines.sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
    return printed(flags.has('-r') ? lines.reverse() : lines);
  }
  if (name !== 'cut' || !flags.has('-f') || flags.has('-s')) return result;
  // A line without the delimiter is printed whole.
  const delimiter = flags.get('-d') ?? '\t';
  const whole = (await origCommand?.(['-d', delimiter, '-f1-', ...operands]))?.stdout.split('\n') ?? [];
  return printed(lines.map((cut, at) => (whole[at]?.includes(delimiter) === false ? whole[at] : cut)));
}

/** The commands that `xargs` runs; undefined for another form than those of the test. That of just-bash cannot start Kafka's scripts. */
export function xargsCommands(args: readonly string[], input: string): string[][] | undefined {
  const [, skipsEmpty, flag, value = '', rest = ''] =
    /^(-r\0)?(?:-([InL])\0?([^\0]+)\0)?(?!-)(.*)/s.exec(args.map((word) => `${word}\0`).join('')) ?? [];
  const command = rest === '' ? ['echo'] : rest.split('\0').slice(0, -1);
  const lines = input.match(/\S.*/g) ?? [];
  const words = input.match(/\S+/g) ?? [];
  if (/["'\\]/.test(input) || (args.length > 0 && rest === '' && flag === undefined)) return undefined;
  if (flag === 'I') return lines.map((line) => command.map((each) => each.split(value).join(line)));
  if (words.length === 0) return skipsEmpty === undefined ? [command] : [];
  const size = flag === undefined ? words.length : Number(value);
  if (!(size >= 1) || (flag === 'L' && /[ \t]$/m.test(input))) return undefined;
  const units = flag === 'L' ? lines : words;
  const groups = Map.groupBy(units, (_, at) => Math.floor(at / size)).values();
  return [...groups].map((group) => [...command, ...group.join(' ').split(/\s+/)]);
}
