import { spawnSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { Shell } from './shell.ts';
import { UNKNOWN } from './state.ts';

/** Has one program, `show`, which prints its arguments. */
function follow(script: string): { output: string; status: number | undefined; skipped: string[] } {
  const shell = new Shell({ LIST: 'a:1, b:2', EMPTY: '' }, '/', () => undefined);
  const running = shell.start(['bash', '-c', script]);
  let step = running.next();
  while (step.done !== true) {
    const { name, args } = step.value;
    step = running.next(
      name === 'show' ? { status: 0, output: `${args.map((each) => `<${each}>`).join('')}\n` } : undefined,
    );
  }
  return { output: shell.streams[1].text, status: step.value, skipped: [...shell.skipped] };
}

const SHOW = 'show() { for word; do printf "<%s>" "$word"; done; echo; }; export -f show\n';

/** Each entry is a script and its output, which the test also compares with that of bash. */
const SCRIPTS = [
  ['show $LIST "$LIST" $EMPTY "$EMPTY" x$LIST\\ y', '<a:1,><b:2><a:1, b:2><><xa:1,><b:2 y>'],
  ['show ${NONE:-a b} "${EMPTY-x}" ${LIST:+y} ${A:=z} $A ${#LIST}', '<a><b><><y><z><z><8>'],
  [
    't=a.b:3:c; show ${t%%:*} ${t%:*} ${t#*:} ${t##*:} ${t//./_} ${t^^} ${t:2:3}',
    '<a.b><a.b:3><3:c><c><a_b:3:c><A.B:3:C><b:3>',
  ],
  ['show t{1..3} {a,b}.{x,y} $((7 * 24 * (1 + 1))) $(seq 2)', '<t1><t2><t3><a.x><a.y><b.x><b.y><336><1><2>'],
  ['T=(a "b c"); T+=(d); N=(); show "${T[@]}" ${#T[@]} "${T[1]}" "${T[*]}" "${N[@]}"', '<a><b c><d><3><b c><a b c d>'],
  ['T=(a b); for i in "${!T[@]}"; do show ${T[$i]} ${T[i]}; done', '<a><a>\n<b><b>'],
  [
    'f() { local a=$1 b="${2:-5}"; shift; show $a $b "$@"; return 3; }; a=0; f x; show $? $a; f y 1 2',
    '<x><5>\n<3><0>\n<y><1><1><2>',
  ],
  [
    'IFS=, read -ra P <<< "$LIST"; for p in "${P[@]}"; do IFS=: read -r n c <<< "$(echo $p | xargs)"; show $n $c; done',
    '<a><1>\n<b><2>',
  ],
  [
    'while read -r a b; do [ -z "$a" ] && continue; case $a in \\#*) continue;; esac; show "$a" "$b"; done <<E\n# c\nx  1 2\n\ny\nE',
    '<x><1 2>\n<y><>',
  ],
  [
    'i=0; while [ $i -lt 9 ]; do i=$((i+1)); if (( i == 2 )); then break; fi; done; for ((j=0; j<i; j++)); do show $j; done',
    '<0>\n<1>',
  ],
  ['echo "$LIST" | tr -d " " | tr , "\\n" | cut -d: -f1 | grep -v "^b$" | xargs -I{} bash -c "show t-{}"', '<t-a>'],
  [
    'if ! echo ab | grep -qw a; then show no; elif true; then show yes; fi; false || show or && show and',
    '<no>\n<or>\n<and>',
  ],
  ['[[ $LIST =~ ^([a-z]):([0-9]) && $LIST == a* && ! -n $EMPTY ]] && show ${BASH_REMATCH[2]}', '<1>'],
  ['set -euo pipefail; false && show a; ! true; f() { false; show b; }; f || true; false | true; show c', '<b>'],
  [
    '(A=1; exit 4); show $? $A; B=2 bash -c \'show $B $1\' sh x; show $B; C="show d"; $C; eval "$C e"',
    '<4>\n<2><x>\n\n<d>\n<d><e>',
  ],
  [
    'IFS=,; for t in $LIST; do show "$t"; done; printf "%s-%02d\\n" a 1 b 2 | sed "s/-/_/" | awk \'{print $1}\'',
    '<a:1>\n< b:2>\na_01\nb_02',
  ],
] as const;

describe('a script has the output', () => {
  test.each(SCRIPTS)('%s', (script, output) => {
    expect(follow(script)).toMatchObject({ output: `${output}\n`, skipped: [] });
  });

  (process.platform === 'linux' ? test : test.skip)('and the exit code that it has in bash', () => {
    const env = { PATH: process.env['PATH'], LIST: 'a:1, b:2', EMPTY: '' };
    for (const [script] of SCRIPTS) {
      const { stdout, status } = spawnSync('bash', ['--norc', '-c', SHOW + script], { env, encoding: 'utf8' });
      expect({ script, ...follow(script) }).toEqual({ script, output: stdout, status, skipped: [] });
    }
  });
});

test.each([
  'until nc -z kafka 9092; do sleep 1; done',
  'while [ "$(curl -s -o /dev/null -w %{http_code} http://registry)" != 200 ]; do echo $(date) >&2; sleep 1; done',
  'timeout 30 bash -c "until echo > /dev/tcp/kafka/9092; do sleep 1; done" >/dev/null',
  'for i in 1 2; do echo ruok | nc zk 2181 | grep -q imok && break; [ $i = 2 ] && exit 1; sleep 1; done',
  './wait-for-it.sh kafka:9092 -t 30 -- true',
])('waiting takes no time: %s', (script) => {
  expect(follow(`${script}\nshow done; while true; do sleep 9; done`)).toMatchObject({
    output: expect.stringContaining('<done>\n'),
    skipped: [],
  });
});

test('a variable that a skipped statement may have set is not known', () => {
  const { output, skipped } = follow('P=1; if [ $(date) = 1 ]; then P=3; fi; show $P; show a | tee /log | head -n 1');
  expect([output, skipped]).toEqual([`<${UNKNOWN}>\n<a>\n`, ['if [ $(date) = 1 ]; then P=3; fi']]);
});

test('the commands before a syntax error run', () => {
  expect(follow('show a\nfor x in; show b')).toMatchObject({
    output: '<a>\n',
    status: 2,
    skipped: [expect.stringContaining('for x in')],
  });
});

test.each(['f() { f; }; f', 'a=x; while :; do a=$a$a; done', 'while :; do i=$((i+1)); done', 'show {1..999}{1..999}'])(
  '%s ends at a limit',
  (script) => {
    expect(follow(script).status).toBeUndefined();
  },
);

test('any text is followed to an end', () => {
  const words = SCRIPTS.flatMap(([script]) => script.match(/\w+|\s+|./g) ?? []);
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(3), fc.constantFrom(...words)), { maxLength: 4 });
  fc.assert(
    fc.property(fc.constantFrom(...SCRIPTS), edits, ([script], changes) => {
      const changed = changes.reduce<string>(
        (text, [at, length, word]) => text.slice(0, at % text.length) + word + text.slice((at % text.length) + length),
        script,
      );
      expect(follow(changed).output).toEqual(expect.any(String));
    }),
    { numRuns: 300 },
  );
});
