/** The forms of bash and its tools that Ottla runs. interpreter.slow.test.ts compares each of them with bash. */
import { parseArgs } from 'node:util';
import { COMPARISON, NUMBER } from './arithmetic.ts';
import { isDeclaration, nameOf, nodesOf, textOf, type Node, type Simple, type Statement } from './syntax.ts';

/** Each line has a subject and its variants. `x` stands for a name or number, and a flag with `=` takes a value. */
const SYNTAX = `
  syntax SimpleCommand If For CStyleFor While Until Case Subshell Group FunctionDef ArithmeticCommand ConditionalCommand Assignment HereDoc
  syntax Literal SingleQuoted DoubleQuoted Escaped Glob BraceExpansion Range CommandSubstitution ArithmeticExpansion ;; input array
  syntax DefaultValue AssignDefault ErrorIfUnset UseAlternative Length Substring PatternRemoval PatternReplacement upper lower Indirection ArrayKeys
  list Length Substring DefaultValue
  subscript @ * x $x "$x" \${x} x-x x+x $x+x -x
  variable BASH_REMATCH
  redirection < > >> >& <& &> <<< << <<- <>
  arithmetic + - * / % ** < <= > >= == != && || ! ++ -- = += -= \${x} \${x:-x} \${#x} \${#x[@]} $(date+%s) $#`;
/** A function around these would change their meaning. */
const OF_SHELL = `
  :\n true\n false\n echo\n cd\n shift\n exit\n return\n break\n continue\n wait\n export\n unset\n readonly -a
  local -a -r\n declare -a -A -r\n read -r -a= -u= -d=\n mapfile -t\n readarray -t\n let x++ x+=x x=x+x\n printf %s %d %b %% %.
  set -e -u -x -a -E -o +e +u +x +a +o -- errexit errtrace nounset pipefail xtrace\n shopt -s nullglob
  test -z -n -e -f -d -s -r -w -x -t -v -a -o -eq -ne -lt -le -gt -ge = == != =~`;
const OF_UTILITIES = `
  cat\n ls -N\n mkdir -p\n mktemp -d\n touch\n rm -r -f\n cp -r\n mv -f\n pwd -P\n readlink -f\n basename\n dirname
  printenv\n tee -a\n uniq\n expr\n seq -w
  head -n= -c= -N\n tail -n= -N\n wc -l -c -w\n cut -d= -f= -c= -s\n tr -d -s\n sort -r -u -n\n paste -s -d=\n base64 -d -w=\n date -u
  find -name -type -maxdepth\n grep -q -v -c -i -x -w -o -E -F -e= -m= -A= --quiet\n sed -e= -n -i -E -r s d p a
  awk -F= -v= gsub sub split substr length index tolower toupper printf
  jq -r -c -n -e -R -s --arg= --argjson= --rawfile= --raw-output
  jq select length keys to_entries map join tojson fromjson tostring empty if then else end and or not null true false has split tonumber as @json @tsv
  curl -s -S -f -L -k -i -X= -H= -d= -o= -w= -u= -m= --silent --show-error --fail --fail-with-body --location --insecure --request= --header=
  curl --data= --data-binary= --data-raw= --json= --output= --write-out= --max-time= --connect-timeout= --retry= --retry-delay=
  curl --retry-connrefused --retry-all-errors --retry-max-time= --cacert= --no-progress-meter --user= -v -I`;

const rowsOf = (table: string): string[][] =>
  table
    .trim()
    .split('\n')
    .map((line) => line.trim().split(' '));
const subjectsOf = (table: string): string[] => [...new Set(rowsOf(table).map(([subject = '']) => subject))];

export const BUILT_IN = new Set([...subjectsOf(OF_SHELL), '[']);
export const UTILITIES = subjectsOf(OF_UTILITIES);
export const FORMS: ReadonlySet<string> = new Set(
  rowsOf(SYNTAX + OF_SHELL + OF_UTILITIES).flatMap(([subject = '', ...all]) => all.map((each) => `${subject} ${each}`)),
);
export const HAS_SCRIPT = /^(sed|awk|jq|grep)$/;
/** The loop that joins all lines, an address, a substitution, or an appended text. */
export const SED_COMMAND =
  /:a;N;\$!ba|\/(\\.|[^/])*\/|(?<s>s)(?<end>[^\w\s])(\\.|(?!\k<end>).)*\k<end>(?<replacement>(\\.|(?!\k<end>).)*\k<end>g?)|(?<a>a) [^\\\n]*$/gm;
/** These only hold other nodes. */
const HOLDERS =
  /^(Script|Statement|Pipeline|Word|Arith(meticExpression|Group|Nested|Variable|Ternary)|Cond(Not|And|Or|Group|Word))$/;
const SUBJECTS: Record<string, string> = { Arith: 'arithmetic', Cond: 'test', Redirection: 'redirection' };
const OTHER_BUILT_IN = /^(pushd|popd|getopts|typeset|alias|builtin|enable|coproc)$/;
const OF_BASH_ALONE = /^(BASH(?!_VERSION)\w*|FUNCNAME|PIPESTATUS|E?UID|OPTIND|_|-)$/;

const QUOTED = /(?<!\\)("(\\.|[^"\\])*"|'[^']*')/g;
/** An element with a backslash, which the parser drops, or with an index, which `correctDeclarations` cannot keep. */
const LOST_IN_DECLARATION = /\b(local|declare|readonly) (?!.*-\w*A).*=\([^)]*(\\.|\[\d+\]=)/;
const LOST_IN_DECLARATION_FORM =
  'a backslash or index in the declaration of an array; declare it first, and assign it in the next line';

const shapeOf = (text: string): string => text.replaceAll(' ', '').replace(/[\w.]+/g, 'x');

/** The reason to refuse these forms, if there is one. */
export function refusalOf(forms: readonly string[]): string | undefined {
  const form = forms.find((each) => !FORMS.has(each));
  return form && `has a form that Ottla does not run (${form})`;
}

interface Arguments {
  /** Each flag, with its value if it takes one. */
  readonly flags: readonly (readonly [name: string, value: string | undefined])[];
  /** That of `sed`, `awk`, `jq` or `grep`. */
  readonly script: string;
  readonly operands: readonly string[];
}

/** Splits the arguments of a program as getopt does. */
export function argumentsOf(name: string, args: readonly string[]): Arguments {
  const withValue = [...FORMS].flatMap((form) => new RegExp(`^${name} --?(.*)=$`).exec(form)?.[1] ?? []);
  const options = Object.fromEntries(withValue.map((flag) => [flag, { type: 'string' } as const]));
  // These flags of jq have two values.
  const words = args.filter((_, at) => !/^--(arg|argjson|rawfile)$/.test(args[at - 2] ?? ''));
  const { tokens, positionals: operands } = parseArgs({ args: words, options, strict: false, tokens: true });
  const flags = tokens.flatMap((each) => (each.kind === 'option' ? [[each.rawName, each.value] as const] : []));
  const scripts = flags.flatMap(([flag, value]) => (flag === '-e' && value) || []);
  if (scripts.length === 0 && HAS_SCRIPT.test(name)) scripts.push(...operands.splice(0, 1));
  return { flags, script: scripts.join('\n'), operands };
}

const withoutStrings = (script: string): string => script.replace(/"(\\.|[^"])*"/g, '');

/** The variants of a call besides its flags. */
const VARIANTS: Readonly<Record<string, (given: Arguments) => readonly string[] | null>> = {
  tr: ({ flags, operands }) => (flags.length > 1 ? ['with two flags'] : operands.join().match(/\\\d/)),
  cut: ({ flags }) => new Map(flags).get('-f')?.match(/^(?!1,\d+$).*,.*/) ?? null,
  head: ({ flags }) => flags.flatMap(([, value]) => value?.match(/^-.*/) ?? []),
  paste: ({ operands }) => (operands.length === 0 ? ['without a file'] : []),
  expr: ({ operands }) => operands.filter((each) => !/^(-?\d{1,7}|[-+*/])$/.test(each)),
  jq: ({ script }) => withoutStrings(script).match(/(?<![.$\w])@?[a-z_]\w*\b(?! *:)/gi),
  awk: ({ script }) =>
    /sub\(.*\\\\/.test(script)
      ? ['with a backslash in a replacement']
      : withoutStrings(script).match(/\b(?!if|for|while)\w+(?=\()|getline|\bprint[^;}]*\|/g),
  sed: ({ script }) => script.match(/\\[ULul]/) ?? script.replace(SED_COMMAND, '$<s>$<a>').match(/[^\d\s$,;]/g),
};

/** The forms of a call of a built-in command or a utility. */
export function formsOfCall([given = '', ...args]: readonly string[]): string[] {
  const name = given === '[' ? 'test' : given;
  const named = (all: readonly string[] | null | undefined): string[] => (all ?? []).map((each) => `${name} ${each}`);
  if (/^(echo|:|true|false|exit|return)$/.test(name)) return [];
  if (name === 'let') return named(args.map(shapeOf));
  if (name === 'printf')
    return named(
      /%\d*d.*\d{16}/s.test(args.join()) ? ['of a large number'] : args[0]?.replace(/%-?\d*/g, '%').match(/^-v|%./g),
    );
  if (name === 'set' || name === 'shopt') {
    const options = args.includes('--') ? args.slice(0, args.indexOf('--') + 1) : args;
    return named(options.flatMap((word) => word.match(/(?<=^[-+]\w*)\w/g)?.map((letter) => word[0] + letter) ?? word));
  }
  if (name === 'test' || name === 'find') {
    const operands = args.filter((_, at) => [at - 1, at + 1].some((near) => COMPARISON.test(args[near] ?? '')));
    const isOdd = operands.some((each) => !/^\s*-?\d{1,15}\s*$|\$/.test(each));
    return named([
      ...args.filter((word) => /^(-[a-z]+|[!=]?=)$/.test(word)),
      ...(isOdd ? ['of what is no small number'] : []),
    ]);
  }
  const own = argumentsOf(name, args);
  const flags = own.flags.map(([flag, value]) => flag.replace(/^-\d$/, '-N') + (value === undefined ? '' : '='));
  return named([...flags, ...(VARIANTS[name]?.(own) ?? [])]);
}

/** just-bash joins the elements of `local a=(…)` to a text and splits that again, so they can only be words and "$name". */
function formsOfDeclaration({ args }: Simple): string[] {
  const parts = args.filter((word) => /^\w+=\(/.test(textOf(word))).flatMap((word) => word.parts);
  const isPlain = (node: Node): boolean => /^(Literal|Glob|\w+Quoted)$/.test(node.type);
  const isName = ({ parameter = '', operation }: Node): boolean => /^\w+$/.test(parameter) && !operation;
  const areKept =
    (parts.every(isPlain) || args.map(textOf).includes('-A')) &&
    nodesOf(parts).every((each) => isPlain(each) || isName(each));
  return areKept
    ? []
    : ['an expansion in the declaration of an array; declare it first, and assign it in the next line'];
}

function formsOfNode(node: Node): string[] {
  const { type, operator, parameter = '', operation, content = '', command = '' } = node;
  if (HOLDERS.test(type)) return node.timed === true ? ['syntax time'] : [];
  if (operator !== undefined) return [`${SUBJECTS[/^[A-Z][a-z]+/.exec(type)?.[0] ?? '']} ${operator}`];
  if (type === 'ArithNumber') return NUMBER.test(String(node.value)) ? [] : ['a number with more than 15 digits'];
  if (type === 'ArithBracedExpansion') return [`arithmetic \${${shapeOf(content)}}`];
  if (type === 'ArithSpecialVar') return [`arithmetic $${String(node.name)}`];
  if (type === 'ArithCommandSubst') return [`arithmetic $(${command.replace(' ', '')})`];
  if (OTHER_BUILT_IN.test(nameOf(node))) return [nameOf(node)];
  if (type === 'SimpleCommand' && BUILT_IN.has(nameOf(node)))
    return [
      ...formsOfCall([nameOf(node), ...(node as Simple).args.map(textOf)]),
      ...formsOfDeclaration(node as Simple),
    ];
  if (type !== 'ParameterExpansion') return [`syntax ${node.terminator ?? node.direction ?? type}`];
  const [, name = '', subscript] = /^([^[]*)(?:\[(.*)\])?/.exec(parameter) ?? [];
  return [
    ...(OF_BASH_ALONE.test(name) ? [`variable ${name}`] : []),
    ...(subscript === undefined ? [] : [`subscript ${shapeOf(subscript)}`]),
    ...(operation && nodesOf(node).some((each) => /^[@*]$|\[[@*]\]/.test(each.parameter ?? ''))
      ? [`list ${operation.type}`]
      : []),
  ];
}

/** The forms of a statement, without those of the statements in it. */
export function formsOf({ pipelines, sourceText = '', deferredError }: Statement): string[] {
  const nodes = nodesOf(pipelines, 'Statement');
  const hasArray = nodes.some((each) => Array.isArray(each.array) || isDeclaration(each));
  const bare = sourceText.replace(/"(\\.|[^"\\])*"|'[^']*'|\\.|\$\([^()]*\)|\s#.*$/gm, '"');
  // The parser drops such an element, so only the text shows it.
  const ofArray = /=\(([^)]*\s)?\w+\+?=/.test(bare) ? 'name=value in an array, without quotes' : 'syntax array';
  return [
    ...nodes.flatMap(formsOfNode),
    ...(hasArray ? [ofArray] : []),
    ...(hasArray && LOST_IN_DECLARATION.test(sourceText.replace(QUOTED, '"')) ? [LOST_IN_DECLARATION_FORM] : []),
    ...(deferredError ? [deferredError.message] : []),
  ];
}
