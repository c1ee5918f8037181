/** Compares the calls of Kafka's scripts with those in bash. `OTTLA_SCRIPT_SEEDS=1000` tries more generated scripts. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { knownAnswer } from '../programs.ts';
import type { Service } from '../file/service.ts';
import type { Outcome } from '../file/calls.ts';
import { interpret } from './interpreter.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-scripts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const environment = { LIST: 'a:1, b:2', EMPTY: '' };
const FILES = {
  'init/topics.txt': '# name count\norders 3\n\npayments\t12\ncafé 1\n',
  'init/topics/a.properties': 'retention.ms=1\n',
  'init/topics/b.properties': 'cleanup.policy=compact\n',
  'init/topics.json': '[{"name":"a","count":1},{"name":"b","count":2}]',
  'init/library.sh': 'create() { kafka-topics --create --topic "$1" --partitions "${2:-1}"; }\n',
  'bin/kafka-topics':
    '#!/bin/bash\n(IFS="|"; echo "$*") >> "$CALLS"\n[ "$1" != fail ] || { echo refused >&2; exit 1; }\n',
  'bin/kafka-console-producer': '#!/bin/bash\ncat >> "$CALLS"\n',
};
for (const [name, text] of Object.entries(FILES)) {
  mkdirSync(join(folder, name, '..'), { recursive: true });
  writeFileSync(join(folder, name), text, { mode: 0o755 });
}

async function inOttla(script: string): Promise<Outcome & { calls: string }> {
  const mounts = new Map([['/init', { path: join(folder, 'init') }]]);
  const service = { name: 'init', image: '', environment, mounts, workingFolder: '/init' } as unknown as Service;
  let calls = '';
  const outcome = await interpret(service, ['bash', '-c', script], {
    isRehearsal: false,
    request: () => undefined,
    run(call) {
      if (!call.name.startsWith('kafka-')) return Promise.resolve(knownAnswer(call));
      calls += call.name === 'kafka-topics' ? `${call.args.join('|')}\n` : call.input().toString();
      const fails = call.args[0] === 'fail';
      return Promise.resolve({ status: Number(fails), stdout: '', stderr: fails ? 'refused\n' : '' });
    },
  });
  return { ...outcome, calls };
}

function inBash(script: string): { calls: string; hasSucceeded: boolean } {
  const CALLS = join(folder, 'calls');
  writeFileSync(CALLS, '');
  const env = { ...environment, CALLS, LC_ALL: 'C.UTF-8', PATH: `${folder}/bin:${process.env['PATH']}` };
  const { status } = spawnSync('bash', ['--norc', '-c', script], { env, cwd: join(folder, 'init') });
  return { calls: readFileSync(CALLS, 'utf8'), hasSucceeded: status === 0 };
}

const WORDS = [
  ...[
    'orders',
    '"a b"',
    '$t',
    '"$t"',
    '$LIST',
    '"$EMPTY"',
    '$EMPTY',
    '$?',
    '{a,b}.{1..2}',
    'é€',
    '"${A[@]}"',
    '${A[n-1]}',
  ],
  ...['${t%%:*}', '${t##*:}', '${t//[:.]/_}', '"${t^^}"', '${#t}', '${t:1:2}', '${NONE:-x y}', '${t:+--config "$t"}'],
  ...[
    '$((n * 24 * 3600 * 1000))',
    '$(<topics.txt)',
    '$(seq 2)',
    'topics/*.properties',
    '"$(basename "$t" .properties)"',
  ],
  '$(echo "$t" | cut -d: -f2)',
  `$(echo "$LIST" | tr ',' '\\012' | tr -d ' ')`,
  `"$(echo "$t" | sed -e 's/a/b/' -e 's/:.*//')"`,
  `$(awk -F'\\t' 'NF > 1 { print $2 }' topics.txt)`,
  `$(grep -v '^#' topics.txt | awk '{ print $1 }' | sort -r | head -n 2)`,
  `$(echo "$t|x" | awk -F. '{ print $NF }' | awk -F '|' '{ print $1 }')`,
  `$(jq -r '.[] | .name' topics.json)`,
  '"$(echo "  $t " | xargs)"',
  '$(false; echo late)',
];
const word = fc.constantFrom(...WORDS);
const words = fc.array(word, { minLength: 1, maxLength: 3 }).map((all) => all.join(' '));
const filled = (...templates: string[]): fc.Arbitrary<string> =>
  fc
    .tuple(fc.constantFrom(...templates), words, word)
    .map(([text, many, one]) => text.split('WORDS').join(many).split('WORD').join(one));
const condition = filled(
  ...[
    'true',
    'false',
    'kafka-topics WORDS',
    'kafka-topics fail',
    '[ -n "$t" ]',
    '[[ $t == a* ]]',
    '[ -f "$t" ]',
    '(( n > 1 ))',
  ],
  ...['echo WORDS | grep -q a', 'kafka-topics fail 2>&1 | grep -q refused', 'check', 'kafka-topics fail | cat'],
);
const simple = filled(
  ...[
    'kafka-topics WORDS',
    '$TOPICS WORDS',
    'create WORDS',
    'retry create WORD',
    'exec kafka-topics WORD',
    'eval "create \\$t"',
  ],
  ...['t=$(echo WORD)', 'A=(WORDS)', 'n=$((n + 1))', 'set -e', 'set -o pipefail', 'IFS=: read -r t rest <<< "$LIST"'],
  ...[
    'echo WORDS | xargs -n 2 kafka-topics',
    'printf "%s\\n" WORDS | xargs -I{} kafka-topics {}',
    'trap "echo done" EXIT',
  ],
  ...[
    'echo WORDS | kafka-console-producer',
    'kafka-console-producer < topics.txt',
    'kafka-console-producer <<END\n{"k": "$t"}\nEND\n:',
  ],
  `T=$t bash -ec 'kafka-topics "$T" "$@"' sh WORDS`,
  'timeout 9 kafka-topics WORD',
);
const { block } = fc.letrec<{ block: string; statement: string }>((tie) => ({
  block: fc.array(tie('statement'), { minLength: 1, maxLength: 3 }).map((all) => all.join('\n')),
  statement: fc.oneof(
    { maxDepth: 2 },
    simple,
    condition,
    fc.tuple(condition, fc.constantFrom('&&', '||'), simple).map((parts) => parts.join(' ')),
    fc
      .tuple(
        filled(
          ...[
            'for t in WORD; do\nBLOCK\ndone',
            'if TEST; then\nBLOCK\nelse create other; fi',
            'if ! TEST; then\nBLOCK\nfi',
          ],
          ...['(\nBLOCK\n)', '{\nBLOCK\n} || create failed', 'case $t in a*|*s)\nBLOCK\n;; *) create rest;; esac'],
          ...['while read -r t rest; do\nBLOCK\ndone < topics.txt', 'echo WORDS | while read -r t; do\nBLOCK\ndone'],
        ),
        condition,
        tie('block'),
      )
      .map(([text, asked, body]) => text.split('TEST').join(asked).split('BLOCK').join(body)),
  ),
}));
const START = `. ./library.sh; t=a.b:3; n=1; A=(x "y z"); TOPICS="kafka-topics --create"
check() { false; create checked; [ "$n" = 1 ] && create first; }
retry() { local i; for i in 1 2; do "$@" && return; done; return 1; }`;

/** Each is a form in which just-bash alone differs from bash. */
const CORRECTED = [
  'set -e; check || create no; ! check; check && create yes; n=2; check; create never',
  'set -e; x=$(false; echo a); create $x; kafka-topics fail || false; create never',
  'export -f create; echo a b | xargs -n1 -P1 bash -euo pipefail -c \'create "$0"\'',
  `printf '"a b" c\\n d e\\n' | xargs -I{} kafka-topics {}; echo "'x y' z" | xargs -L 1 kafka-topics; : | xargs kafka-topics none`,
  'while read -r t <&3; do echo "$t ö" | kafka-console-producer; done 3< topics.txt',
  'file=$(mktemp); seq 2 > "$file"; [ -x /bin/cat ] && kafka-console-producer < "$file"; rm "$file"',
  "cut -f2 topics.txt | kafka-console-producer; kafka-topics $(printf 'é\\nb:ü\\n' | cut -d: -f2) $(printf %q a=b)",
  'set -e; while read -r t rest; do [ "$t" = orders ] && create $t; done < topics.txt; create last',
  'seq 2 | if true; then kafka-console-producer; fi',
  'status() { create $?; }; false; status; false; create $(echo $?); exec kafka-topics a; create never',
  'exec 3< <(seq 2); while read -u 3 t; do create $t; done',
  "kafka-topics $(printf '%s\\n' b A a_b a.b B a-b | sort) $(printf '%s\\n' b A b | sort -ru) $(seq 8 11 | sort -rn)",
  'kafka-topics $((10 << 30)) $((2 ** 40 / n)) $((-7 % 4 | 8)) $((n > 0 ? n++ : 0)) $(($n * 2)) $((n *= 3)) $((~n >> 1))',
  "x=1+2; kafka-topics $(($x * 3)); for ((i = 0; i < 2; i++)); do create $i; done; eval 'create $((-n - 1))'",
  'set -u; s=08; kafka-topics $((10#$s + ${#A[@]})) $(($(seq 3 | wc -l) * ${X:-7})) $(($(date +%s%N) / 1000000 > 0))',
  'kafka-topics 9223372036854775807; let n=n*2; create $n',
  'f() { local i=0; let i++; create $? $i; }; f; let "a = (n + 1) * (2 + n)" b=a-$n; create $a $b; set -e; let a=0 || create 0; let a=0 b=1; let a=0; create never',
  's=0108; h=ff; ((n = 10#$s)); kafka-topics $n $((10#${s} + 16#$h)) $((10#${s:1:2})) $((10#$(echo 08))) $((${t##*:} + ${X:-$n}))',
  `f() { create $((10#$1 + \${A[2]:-1})); }; f 09; eval 'let n+=1; create $((10#\${t#*:})); [ $n -gt $n ] || create same'`,
  'max=9223372036854775807; [ $max -gt 5 ] && create a; m=2; [[ n -lt m && $m -ge $n ]] && create b; test $n -eq $EMPTY; create $?',
  'for x in "" 1 " 2" é; do [ "$x" -lt 2 ]; create $?; [ ! 1 -ne "$x" -a -n "$x" ]; create $?; done; false; [ $? -eq 1 ] && create a; set -e; [ $n -gt 1 ]; create never',
  `bash -c 'read a; kafka-console-producer' < topics.txt; seq 2 | while read t; do bash -c 'f() { read a; kafka-topics $a; }; f <<< $0' $t; done`,
  'while read -r t rest; do bash -c \'kafka-topics "$@"\' sh "$t" $(grep -c a topics.txt) $(jq -n 1) <<< x; done < topics.txt',
  'send() { kafka-console-producer; }; for t in a b; do echo $t | send; done; { read -r t; cat | send; } < topics.txt',
  'declare -A m=([b]=1 [a]=2); echo "${!m[@]}" >&2; for t in $(printf "%s\\n" "${!m[@]}" | sort); do create $t ${#m[@]}; done',
];

(process.platform === 'linux' ? describe : describe.skip)('the calls are those of bash', () => {
  async function compare(body: string): Promise<boolean> {
    const script = `${START}\n${body}`;
    const { calls, status, refusal, skipped } = await inOttla(script);
    if (refusal !== undefined) return false;
    expect({ calls, hasSucceeded: status === 0, skipped }).toEqual({ ...inBash(script), skipped: [] });
    return true;
  }

  test.each(CORRECTED)('%s', async (script) => {
    expect(await compare(script)).toBe(true);
  });

  test('in generated scripts, of which few are refused', async () => {
    const numRuns = Number(process.env['OTTLA_SCRIPT_SEEDS'] ?? 40);
    let refused = 0;
    await fc.assert(
      fc.asyncProperty(fc.constantFrom('', 'set -e\n'), block, block, async (options, first, second) => {
        if (!(await compare([options, first, second].join('\n')))) refused++;
      }),
      { numRuns },
    );
    expect(refused).toBeLessThan(numRuns / 10);
  }, 3_600_000);
});

test.each([
  'until nc -z kafka 9092; do sleep 1; done',
  'while true; do if nc -zv kafka 9092 2>&1 | grep -q succeeded; then break; fi; sleep 1; done',
  'while [ "$(curl -s -o /dev/null -w %{http_code} http://connect:8083)" != 200 ]; do echo $(date) >&2; sleep 1; done',
  'until curl -sf --retry 3 http://search:9200/_cluster/health | grep -q green; do sleep 1; done',
  'timeout 30 bash -c "until echo > /dev/tcp/kafka/9092; do sleep 1; done" >/dev/null',
  'for i in 1 2; do echo ruok | nc zk 2181 | grep -q imok && break; [ $i = 2 ] && exit 1; sleep 1; done',
  'until (exec 3<>/dev/tcp/kafka/9092); do sleep 1; done',
  './wait-for-it.sh kafka:9092 -t 30 -- true',
  'cub kafka-ready -b kafka:9092 1 20',
])('a wait ends at once: %s', async (wait) => {
  expect(await inOttla(`set -e; ${wait}\nkafka-topics done; tail -f /dev/null`)).toMatchObject({
    calls: 'done\n',
    status: 0,
    skipped: [],
  });
});

test.each([
  'if python3 check.py; then kafka-topics a; fi',
  'python3 check.py || kafka-topics a',
  'set -e; python3 check.py; kafka-topics a',
  'python3 check.py; [ $? = 0 ] || exit; kafka-topics a',
  'n=$(python3 count.py); [ "$n" = 3 ] && kafka-topics a',
  'python3 list.py | while read t; do kafka-topics $t; done',
  'python3 list.py > /tmp/list; xargs kafka-topics < /tmp/list',
  'list() { python3 list.py; echo b; }; for t in $(list); do kafka-topics $t; done',
  'bash -c "python3 check.py" && kafka-topics a',
  'command -v python3 && kafka-topics a',
  'kafka-topics $(curl -s http://config/topics)',
  'while read t; do kafka-topics $t; done < /built/into/the/image',
  'source /opt/library.sh; kafka-topics a',
  'kafka-topics $(echo a | sed -z s/a/b/ 2>/dev/null)',
  'trap "kafka-topics a" EXIT',
  'mapfile -t names < topics.txt; kafka-topics "${names[@]}"',
  'until [ -f /tmp/flag ]; do sleep 1; done; kafka-topics a',
  'for x in; kafka-topics a',
  'f() { f; }; f; kafka-topics a',
  ...[
    '2 ** 53 + 1',
    '9223372036854775807',
    '(2 ** 60 + 1) % 10',
    '1 << 62',
    '5000000000 | 1',
    '$max - 1',
    '2 ** 64',
  ].map((term) => `max=9223372036854775807; kafka-topics $((${term}))`),
  '((n = 1024 ** 6)) 2>/dev/null; kafka-topics $n',
  'kafka-topics $(($(nproc) * 2))',
  'let n=2**60+1; kafka-topics $n',
  'n=9223372036854775807; let n=n-1; kafka-topics $n',
  ...[
    '[ $a -gt $b ] && kafka-topics a',
    'test 9007199254740993 -eq "$b" || kafka-topics a',
    '[[ a -gt b ]] && kafka-topics a',
    'kafka-topics $((10#$a % 10))',
    'kafka-topics $((10#$EMPTY))',
    'let n=a%10; kafka-topics $n',
    'n=99999999; let "n = n * n * n % 7"; kafka-topics $n',
  ].map((script) => `a=9007199254740993; b=9007199254740992; ${script}`),
  "{ bash -c 'read a'; read t; kafka-topics $t; } < topics.txt",
  "seq 4 | while read t; do sh -c 'f() { read a; }; f'; kafka-topics $t; done",
  "{ bash -c 'mapfile a'; kafka-console-producer; } < topics.txt",
  'kafka-topics $(expr 9223372036854775807 - 1)',
  'printf "%d\\n" 9223372036854775807 | kafka-console-producer',
  'while read t; do kafka-console-producer; done < topics.txt',
  'seq 3 | while read t; do kafka-topics "$(cat)"; done',
  'rest() { grep -q x; }; seq 3 | while read t; do rest; kafka-topics $t; done',
  '{ cat >/dev/null; read t; kafka-topics $t; } < topics.txt',
  '{ cat >/dev/null; kafka-console-producer; } < topics.txt',
  'kafka-topics $(printf "1 b\\n2 A\\n3 a\\n" | sort -k2)',
  `kafka-topics $(echo '["a","B"]' | jq -r 'sort[]')`,
  ...[
    'kafka-topics "${!m[@]}"',
    'all=("${m[@]}"); kafka-topics ${all[0]}',
    'for t in "${!m[@]}"; do kafka-topics $t; break; done',
    'for t in "${!m[@]}"; do ((i++)); kafka-topics $t $i; done',
    'for t in "${!m[@]}"; do all+=",$t"; done; kafka-topics $all',
    'for t in "${!m[@]}"; do echo $t; done | kafka-console-producer',
  ].map((script) => `declare -A m=([b]=1 [a]=2); ${script}`),
])('a script is refused before it acts on what is unknown: %s', async (script) => {
  expect(await inOttla(script)).toMatchObject({ calls: '', refusal: { line: expect.any(String) } });
});

test.each([
  'python3 other.py; kafka-topics a',
  'set -e; echo "on $(uname)"; kafka-topics a',
  'kafka-topics a && curl -X POST -d {} http://connect:8083/connectors | grep -q RUNNING',
  'until python3 ready.py; do sleep 1; done; kafka-topics a',
])('a result that changes no later call is only named: %s', async (script) => {
  expect(await inOttla(script)).toMatchObject({ calls: 'a\n', skipped: [script] });
});

test('a loop over an associative array runs if each round stands alone', async () => {
  const loop = (body: string): ReturnType<typeof inOttla> =>
    inOttla(`declare -A m; m[b]=1; m[a]=2; for t in "\${!m[@]}"; do ${body}; n=$((n + 1)); done; echo $n`);
  expect(await loop('kafka-topics $t ${m[$t]}')).toMatchObject({ calls: 'a|2\nb|1\n', status: 0 });
  expect(await loop('echo x | kafka-console-producer --topic $t')).toMatchObject({ calls: 'x\nx\n', status: 0 });
  expect((await loop('echo $t | kafka-console-producer --topic one')).refusal?.reason).toContain('associative array');
});

test('a script changes no file of the host', async () => {
  const { calls } = await inOttla('echo other > topics.txt; rm -r topics; kafka-topics $(cat topics.txt; ls topics*)');
  expect(calls).toBe('other|topics.json|topics.txt\n');
  expect(readFileSync(join(folder, 'init/topics.txt'), 'utf8')).toBe(FILES['init/topics.txt']);
});
