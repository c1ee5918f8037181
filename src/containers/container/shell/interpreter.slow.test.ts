/** Compares the calls of Kafka's scripts with those in bash. `OTTLA_SCRIPT_SEEDS=1000` tries more generated scripts. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textFrom } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Bash } from 'just-bash/browser';
import { fc } from '../../../../test/support/fast-check.ts';
import type { Outcome } from '../model/calls.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { traceOf } from '../programs/commands.ts';
import { REHEARSAL, runProgram } from '../programs/table.ts';
import { FORMS, formsOf, formsOfCall } from './forms.ts';
import { interpret } from './interpreter.ts';
import { nameOf, nodesOf, textOf, type Simple, type Statement } from './syntax.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-scripts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const environment = { LIST: 'a:1, b:2', EMPTY: '', REGISTRY: '' };
const FILES = {
  'init/topics.txt': '# name count\norders 3\n\npayments\t12\nstock 1\n',
  'init/letters.txt': 'café\n',
  'init/order.avsc': '{\n  "type": "enum",\n  "doc": "a \\"größe\\""\n}\n',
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

/** What the registry notes of a request, and its answer. */
async function registry(request: Request): Promise<[string, Response]> {
  const { method, headers, url } = request;
  const { pathname } = new URL(url);
  const ofBody = /GET|HEAD/.test(method) ? [] : [headers.get('content-type'), await request.text()];
  const line = [method, pathname, headers.get('authorization'), ...ofBody].join('|');
  return [`${line}\n`, new Response('{"id":1}', { status: pathname === '/missing' ? 404 : 200 })];
}

async function serve(sent: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method = '', url = '' } = sent;
  const body = /GET|HEAD/.test(method) ? null : await textFrom(sent);
  const headers = sent.headers as Record<string, string>;
  const [line, answer] = await registry(new Request(environment.REGISTRY + url, { method, headers, body }));
  writeFileSync(join(folder, 'calls'), line, { flag: 'a' });
  response.writeHead(answer.status).end(await answer.text());
}

const server = createServer((sent, response) => void serve(sent, response));
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  environment.REGISTRY = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

const mounts = new Map([['/init', { path: join(folder, 'init') }]]);
const service = { name: 'init', image: '', environment, mounts, workingFolder: '/init' } as unknown as ContainerSpec;

async function inOttla(script: string): Promise<Outcome & { calls: string }> {
  let calls = '';
  const outcome = await interpret(service, ['bash', '-c', script], {
    isRehearsal: false,
    listenerAt: REHEARSAL.listenerAt,
    request: (sent) =>
      sent.url.startsWith(environment.REGISTRY)
        ? registry(sent).then(([line, answer]) => ((calls += line), answer))
        : undefined,
    run(call) {
      if (!call.name.startsWith('kafka-')) return runProgram(call, REHEARSAL);
      calls += call.name === 'kafka-topics' ? `${call.args.join('|')}\n` : call.input().toString();
      const fails = call.args[0] === 'fail';
      return Promise.resolve({ status: Number(fails), stdout: '', stderr: fails ? 'refused\n' : '' });
    },
  });
  return { ...outcome, calls };
}

async function inBash(script: string): Promise<{ calls: string; hasSucceeded: boolean }> {
  const CALLS = join(folder, 'calls');
  writeFileSync(CALLS, '');
  const env = {
    ...environment,
    CALLS,
    TMPDIR: folder,
    LC_ALL: 'C.UTF-8',
    PATH: `${folder}/bin:${process.env['PATH']}`,
  };
  const bash = spawn('bash', ['--norc', '-c', script], { env, cwd: join(folder, 'init'), stdio: 'ignore' });
  const [status] = (await once(bash, 'close')) as [number];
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
    'k.x=v',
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
  `$(echo "$LIST" | tr ',' '\\n' | tr -d ' ')`,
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

/** One script on each line. `@{` stands for `${`, `¶` for a line break, and `⇥` for a tab. */
const scripts = ({ raw }: TemplateStringsArray): string[] =>
  (raw[0] ?? '')
    .trim()
    .split(/\n+ */)
    .map((line) => line.replaceAll('@{', '${').replaceAll('¶', '\n').replaceAll('⇥', '\t'));

/** Together they have each form that Ottla runs. Most follow the habits of init scripts in public projects. */
const LISTED = scripts`
  set -Eeuxo pipefail; set +e +u +x; set -a; V=1; set +a +o pipefail -o errtrace -o xtrace; set -o errexit -o nounset; bash -c 'kafka-topics $V'; set -- a "b c"; shift; create "$@"
  readonly B="@{HOST:-kafka:9092}" DAY=86400000; : "@{URL:=http://a}" "@{B:?}"; "kafka-topics" "$B" $URL --config "ms=$((7 * DAY))"; : @{NONE:?}; create never
  main() { local -r name="$1" count=@{2:-@{n}}; shift 2; kafka-topics "$name" $count "$@" $(($# - 1)); }; main "a b" "" --config k=v; export E=$t; unset t; create "$t" $(printenv E)
  for i in {1..3} {08..10} x{a,b}; do [[ $i == 2 ]] && continue; create $i; done; for ((k = 0; k < 2; k++)); do create "@{A[$k]}" "@{A[k+1]}@{A[@{k}]}@{A[$k+0]}@{A[-1]}@{A[n-1]}@{A[0]}"; done
  i=0; until kafka-topics fail &>/dev/null; do i=$((i + 1)); if [ $i -ge 3 ]; then echo late >&2; exit 1; fi; sleep 0; done; create never
  left=2; while ! kafka-topics fail >/dev/null 2>&1; do ((left--)); [[ "@{left}" -le 0 ]] && break; sleep 0; done; create $left
  end=$(($(date +%s) + 60)); while [ "$(date +%s)" -lt $end ]; do create once; break; done; create $(date -u +%Y | wc -c) $(echo abc | cut -c2)
  kafka-topics $((2 ** 40 / n)) $((-7 % 4)) $((7 / -2)) $((n > 0 ? n++ : 0)) $(($n * (2 - n))) $((n += 3)) $((n -= 1)) $((m = @{n} + @{X:-7})) $((@{#t} * @{#A[@]}))
  (( n <= 1 && n >= 1 || !n )) && create a; (( n == 1 )); create $?; (( n != 1 )); create $?; set -e; i=0; ((i++)) || true; ((++i)); create $i; ((i = 0)); create never
  let n++; let n+=2 "m = n + 1"; create $n $m; f() { local i=0; let i++; create $? $i; }; f; set -e; i=0; let i++; create never
  case "$t" in ''|*[!a-z.:0-9]*) create bad ;; a.*) create good ;; *) create rest ;; esac; [[ $t =~ ^([a-z.]+):([0-9]+)$ ]] && create @{BASH_REMATCH[1]} @{BASH_REMATCH[2]}
  for f in topics topics.txt none; do [ -e $f ]; a=$?; [ -f $f ]; b=$?; [ -d $f ]; c=$?; [[ -s $f.txt && -r $f ]]; kafka-topics $a $b $c $?; done; [ -x /bin/cat ] && [ -w . ] && create x
  [ -z "$EMPTY" -a -n "$t" -o a = b ] && create a; [[ ! ( $t != a* || "$t" == \#* ) ]] && create b; test $n -eq 1 && [ " 2" -ne 3 ] && [[ n -gt 0 ]] && create c
  kafka-topics @{t%%:*} @{t##*:} @{t#*.} @{t%.*} @{t/./-} @{t//[:.]/_} "@{t^^}" @{t,,} @{#t} @{t:1:2} @{t: -1} @{t:+--config "$t"} @{NONE-x} a\ b 'é€' $'a\tb'; v=t; create @{!v}
  B=(¶ "a:1" # the first¶ b.c=2 "k=v"¶); B+=(--config "$t" $LIST); kafka-topics "@{B[@]}" @{#B[@]} "@{B[*]}" "@{B[@]:1:2}" @{!B[@]}; C=(); kafka-topics "@{C[@]:-}" @{B[@]+"@{B[@]}"} "@{B[@]:+"@{B[@]}"}"; set -u; kafka-topics a @{C[@]+"@{C[@]}"}
  f() { local -a own=(--topic "$1" 'a b' "k=$t"); own+=("@{@:2}"); kafka-topics "@{own[@]}"; }; f "u v" w "x y"; readonly -a R=(a "b c"); declare -a D=("$t"); declare -r c=1; kafka-topics "@{R[@]}" $D $c
  f() { local y="$1" z=$(echo "$1") w='(a b)' v; local -r r=$1; declare d="$1"; kafka-topics "$y" "$z" "$w" "$v" "$r" "$d"; }; f '(a|b)'; readonly R="(x y)" S=$t; kafka-topics "$R" $S $y $r $d
  f() { local a=("$1" 'x\.y' "p\\q" "" b) e=() s=$LIST; declare -a b=("$1"); kafka-topics "@{a[@]}" @{#e[@]} "$s" "@{b[@]}"; }; set -u; f 'a\.b\\c'; readonly -a R=('\d' topics/*); kafka-topics "@{R[@]}"
  f() { local a=(¶ x "y)" # one¶ --k=v \¶ z¶) q=a\ b r=$1$1 s= u=*; kafka-topics "@{a[@]}" "$q" "$r" "$s" "$u"; }; f "(a b)"
  set -e; f() { false || local status=$? t="$t!" old=$t x=$(false); create $? $status; kafka-topics "$t" $old; [ $1 = 0 ] || f 0; local -r n=$1; create $n; }; f 1; n=4; create $t $n
  kafka-topics $((1024 ** 5 / 3)) $(($(date +%s) * 1000 / 1000 > 0)) $((@{NONE:-7} * 86400000 * 365 % 1000)) $((-n * 2 ** 52))
  ms=1799500000123; start=1799500000000; z=0; kafka-topics $((ms / 86400000 * 86400000)) $(((ms - start) * 1000000)) $(((-start + ms) * 1000000)) $(($(date +%s) / 86400 * 86400 * 1000 > 0)) $((z > 0 ? ms * 100 / z : 0))
  declare -A m=([a.b]=1 ["c-d"]="k=v,l=$n"); m[e]=3; for k in a.b c-d e; do create $k "@{m[$k]}@{m["$k"]}"; done; echo "@{!m[@]}"; create @{#m[@]}
  while read -r name count; do [[ -z "$name" || $name == \#* ]] && continue; create $name $count; done < topics.txt
  set -e; while read -r t rest; do [ "$t" = orders ] && create $t; done < topics.txt; create last
  echo "¶a|1¶b|2¶" | while IFS='|' read -r t c; do [ -z "$t" ] && continue; n=5; create $t $c; done; create $n
  IFS=',' read -ra parts <<< "$LIST"; for p in "@{parts[@]}"; do create "$(echo "$p" | xargs)"; done; IFS=:; kafka-topics $t
  mapfile -t L < <(grep -v '^#' topics.txt); readarray -t M <<< "a"; kafka-topics "@{L[@]}" $M; exec 3< <(seq 2); while read -u 3 t; do create $t; done
  while read -r t <&3; do echo "$t" | kafka-console-producer; done 3< topics.txt; kafka-console-producer < letters.txt; cat letters.txt | kafka-console-producer
  kafka-console-producer <<END¶{"k": "$t é", "q": "\$t"}¶END¶kafka-console-producer <<-'END'¶⇥$t¶END
  send() { echo sending; kafka-console-producer; }; for t in a b; do echo $t | send; done; { echo a; echo b; } | kafka-console-producer
  set -e; check || create no; ! check; check && create yes; n=2; check; create never
  set -e; x=$(false; echo a); create $x; kafka-topics fail || false; create never
  set -o pipefail; kafka-topics fail 2>&1 | grep -q refused; create $?; out=$(kafka-topics fail 2>&1) || create "$out" $?; { n=2; false; } || (n=3; create $n); create $n
  status() { create $?; }; false; status; false; create $(echo $?); false; create $? $((n)); exec kafka-topics a; create never
  $TOPICS a; retry $TOPICS b; retry kafka-topics fail; eval "$TOPICS --topic '$t x'"; timeout 9 kafka-topics c; env V=1 sh -ec 'kafka-topics $V "$@"' sh d
  echo 'f() { [[ $1 =~ ^(a|b)$ ]] && create "@{t: -1}¶  x"; return 3; }; declare -a S=("u v")' > "@{s:=$(mktemp)}"; . $s; f a; create $? "@{S[@]}"; false; eval 'create $?'; eval ""; create $?
  create a & wait; { n=2; create b; } & wait $!; (create c; exit 1) & wait; create $n
  set -eu; for x in fail fail; do kafka-topics $x & done; wait; (exit 3) & p=$!; { false; create never; } & wait $p || create $?; wait $! || create $?; false; create never
  create @{BASH_SOURCE:+}; d=$(mktemp -d); echo 'cd "$(dirname "@{BASH_SOURCE[0]}")"; kafka-topics $(basename "$(pwd)") $1' > $d/a.sh; mkdir -p $d/b/c; mv -f $d/a.sh $d/b; bash $d/b/a.sh x
  d=$(mktemp -d); cp -r topics $d; touch $d/e; echo a > $d/f; echo b >> $d/f; echo c | tee -a $d/f; exec 4<> $d/e; rm -rf $d/topics/a.properties; kafka-topics $(ls -1 $d/topics; cat $d/f)
  shopt -s nullglob; for f in topics/*.properties none/*; do create "$(basename $f .properties)" "$(<$f)"; done; kafka-topics $(find . -maxdepth 2 -type f -name '*.properties' | sort)
  printf '%s:%d %-4s|%03d %b 5%%\n' a 1 b 2 'c\td' | kafka-console-producer; echo -e 'a\nb' | kafka-console-producer; echo -n "--- c" | kafka-console-producer
  kafka-topics $(head -n 2 topics.txt | tail -n 1) $(head -1 topics.txt) $(tail -1 topics.txt) $(tail -n +4 topics.txt) $(head -c 3 topics.txt) $(wc -l < topics.txt) $(echo a b | wc -w) $(seq -w 9 10) $(expr $n + 2 \* 3)
  cut -f2 topics.txt | kafka-console-producer; kafka-topics $(printf 'é\nb:ü\n' | cut -d: -f2) $(echo a=b=c | cut -d '=' -f 2-) $(echo a | cut -s -d: -f1) $(echo "A  b" | tr -s ' ' | tr '[:upper:] ' '[:lower:]-' | tr -d b)
  kafka-topics $(printf '%s\n' b A a_b a.b B a-b é | sort) $(printf '%s\n' b A B b | sort -ru) $(seq 8 11 | sort -rn) $(printf 'a\na\nb\n' | uniq | paste -s -d, -) $(echo tea | base64 -w 0 | base64 -d)
  kafka-topics $(grep -c s topics.txt) $(grep -iw -m 1 ORDERS topics.txt) $(grep -oE '[0-9]+$' topics.txt) $(grep -A 1 -e '^pay' topics.txt); grep --quiet -Fx 'stock 1' topics.txt && echo "a b" | grep -q '^a[[:space:]]' && create found
  f=$(mktemp); cp topics.txt $f; sed -i '/^#/d; /^$/d' $f; sed -i '1a more' $f; sed -E -e 's/([a-z]+) ([0-9])/\2:\1/' -e 's|:|/|g' $f | kafka-console-producer; kafka-topics $(sed -rn '2p' $f) "$(sed 's/\\/\\\\/g; s/"/\\"/g' order.avsc | tr -d '\n')"
  kafka-topics $(awk -v k=orders '$1 == k { found = 1; print toupper($1), length($1) } END { exit !found }' topics.txt) $(echo 'A|b.c' | awk -F'|' '{ split($2, p, "."); sub(/b/, "x", $2); printf("%s-%s-%s-%d", tolower($1), p[2], substr($2, 1, 2), index($2, "c")) }')
  kafka-topics "$(awk 'BEGIN { ORS = "" } { gsub(/ +/, " "); print }' order.avsc)" "$(sed 's/[\\"]/\\&/g' order.avsc)" @{t//[!a-z]/_} topics/[!a]*
  kafka-topics "$(jq -c '{schema: tojson}' order.avsc)" "$(jq -Rs . < order.avsc)" "$(jq -n --arg a "$t" --argjson b 1 --rawfile c order.avsc '{a: $a, b: $b, schema: $c}')" $(jq -e length topics.json)
  jq -r '.[] | select(.count > 0) | "\(.name) \(.count)", (keys | join(",")), (to_entries | map(.value | tostring) | join("=")), (.none // empty), (tojson | fromjson | .name), if .count > 1 then "a" else "b" end' topics.json | kafka-console-producer
  echo a b | xargs -n 1 kafka-topics; printf 'a b\n c\n' | xargs -I{} kafka-topics x{}; echo a b | xargs -L1 kafka-topics; : | xargs kafka-topics none; : | xargs -r kafka-topics; echo fail | xargs kafka-topics; create $?
  H='Content-Type: application/json'; curl -fsSLk -m 5 -sX POST -H "$H" -d @order.avsc $REGISTRY/subjects/a; cat order.avsc | curl -u a:b -H "$H" --data-binary @- $REGISTRY/b; curl --json "{\"a\": \"é\"}" $REGISTRY/c
  create $(curl -s -o /dev/null -w '%{http_code}' $REGISTRY/missing) $(curl -s $REGISTRY/a | jq .id); curl -si $REGISTRY/a | grep -q ' 200' && create ok; curl --silent --show-error --fail $REGISTRY/missing; create $?
  curl --location --insecure --request PUT --header 'Content-Type: text/plain' --data a --max-time 9 --connect-timeout 9 --retry 1 --retry-delay 1 --retry-connrefused --retry-all-errors --cacert topics.txt $REGISTRY/a
  curl -v --no-progress-meter --retry-max-time 9 --user a:b $REGISTRY/a; curl -sI $REGISTRY/a | head -n 1 | grep -q 200 && create ok
  seq 3 | grep -qm1 2 && kafka-topics $(seq 3 | grep -e1 -e 3) $(echo -a | grep -- -a) $(seq 3 | sed -e2d -e '$a y=1') $(echo a,b,c | cut -sd, -f1,3) $(echo a | awk -vk=1 '{ print k }')
  read -r -d '' body <<END¶{¶  "a": "$t"¶}¶END¶create $? "$body"; kafka-topics "$(printf '=%.0s' {1..3})" "$(sed ':a;N;$!ba;s/\n/ /g' order.avsc)"; kafka-topics fail |& grep -q refused && create a
  [ -t 1 ] || [[ -v NONE ]] || create a; [[ -v t ]] && [ 010 -eq 10 -a 08 -lt 9 ] && create b; cd "$(dirname "$(readlink -f topics/a.properties)")"; create $(basename $(pwd -P))
  jq --raw-output '.[] as $e | [$e.name, ($e | has("a") | not), (true and false or null), ("1,2" | split(",")[1] | tonumber)] | @tsv, @json' topics.json | kafka-console-producer
  create $(curl --fail-with-body -H 'Content-Type: text/plain' --data-raw @a --output /dev/null --write-out '%{http_code}' $REGISTRY/a)`;

(process.platform === 'linux' ? describe : describe.skip)('the calls are those of bash', () => {
  /** Resolves to the line that has kept a script from being compared. */
  async function compare(body: string): Promise<string | undefined> {
    const script = `${START}\n${body}`;
    const { calls, status, refusal, skipped } = await inOttla(script);
    if (refusal !== undefined || skipped.length > 0) return refusal?.line ?? skipped[0];
    expect({ calls, hasSucceeded: status === 0 }).toEqual(await inBash(script));
    return undefined;
  }

  test.each(LISTED)('%s', async (script) => {
    expect(await compare(script)).toBeUndefined();
  });

  test('in each form that Ottla runs', () => {
    const nodes = nodesOf(LISTED.map((script) => new Bash().transform(script).ast));
    const compared = nodes.flatMap((node) => {
      if (node.type === 'Statement') return formsOf(node as Statement);
      return nameOf(node) === '' ? [] : formsOfCall([nameOf(node), ...(node as Simple).args.map(textOf)]);
    });
    expect([...FORMS.difference(new Set(compared))]).toEqual([]);
  });

  test('in generated scripts, of which few are refused', async () => {
    const numRuns = Number(process.env['OTTLA_SCRIPT_SEEDS'] ?? 40);
    let refused = 0;
    await fc.assert(
      fc.asyncProperty(fc.constantFrom('', 'set -e\n'), block, block, async (options, first, second) => {
        if ((await compare([options, first, second].join('\n'))) !== undefined) refused++;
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
  'echo return > /tmp/a; f() { . /tmp/a; kafka-topics a; }; f',
  `eval 'n=$(python3 count.py)'; kafka-topics $n`,
  'kafka-topics $(echo a | sed -z s/a/b/ 2>/dev/null)',
  'trap "kafka-topics a" EXIT',
  'mapfile -t names < letters.txt; kafka-topics "${names[@]}"',
  'read t < letters.txt; echo $t | kafka-console-producer',
  'while read t; do kafka-topics $t; done < <(python3 list.py)',
  'until [ -f /tmp/flag ]; do sleep 1; done; kafka-topics a',
  'for x in; kafka-topics a',
  'f() { f; }; f; kafka-topics a',
  ...['9223372036854775807', '1 << 62', '5000000000 | 1', '$max - 1', '1024 * 1024 ** 5'].map(
    (term) => `max=9223372036854775807; kafka-topics $((${term}))`,
  ),
  '((n = 1024 ** 6)) 2>/dev/null; kafka-topics $n',
  'kafka-topics $(($(nproc) * 2))',
  ...['a * a % 1000', '$a * ${a} / 7', '2 ** 62 / 3 % 10', '2 ** 53 + 1', '-(a * 10 + 1) % 2', '${b:-99} * a > 1'].map(
    (term) => `a=999999999999999; kafka-topics $((${term}))`,
  ),
  'seed=2000000011; ((seed = (seed * 1103515245 + 12345) % 2147483648)); kafka-topics $seed',
  'a=999999999999999; kafka-topics $((7 / (a * a) + 1))',
  'f() { kafka-topics $(($1 * $1 % 10)); }; f 999999999',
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
  'seq 2 | { head -n 1; kafka-console-producer; }',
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

test.each(scripts`
  where=(-X brokers=kafka:9092)
  A+=(a¶ k+=v)
  local own=("$@")
  declare -a own=($LIST)
  declare -a own=(a\ b)
  declare -a own=([2]=a)
  declare -i count=2*3
  export -f create
  read -n 1 first <<< "$LIST"
  pushd topics
  source ./library.sh argument
  x=$((10#$n))
  x=$((1 << n))
  x=@{A[@]/#/--}
  x=@{t@Q}
  x=@{PIPESTATUS[0]}
  case a in a) : ;& b) : ;; esac
  printf -v x %s a
  set -f
  x=@{A[$((n - 1))]}
  echo @{t:+"@{A[@]}"}
  echo a | awk '{ gsub(/"/, "\\\""); print }'
  [ "$EMPTY" -lt 2 ]
  echo a | tr a '\012' > /tmp/a
  echo a | sed 's/a/\U&/'
  echo a | sed y/a/b/
  echo a,b | cut -d, -f2,1 > /tmp/a
  seq 3 | head -n -1 > /tmp/a
  echo a | awk '{ system("ls") }'
  echo "'a b'" | xargs echo
  for x in ~; do : ; done`)('a form that is not compared with bash is refused by its line: %s', async (line) => {
  const { calls, refusal } = await inOttla(`${START}\nkafka-topics before\n${line}\nkafka-topics after`);
  expect([calls, refusal?.line]).toEqual(['before\n', line.split('\n')[0]]);
});

test('a script may call date and ls in any form if it only prints their output', async () => {
  const outcome = await inOttla('set -e; echo "$(date -Iseconds)"; ls -la; kafka-topics a; ls -l none; kafka-topics b');
  expect(outcome).toMatchObject({ calls: 'a\n', status: 2, skipped: [] });
});

test('an unsupported form does not stop a script in a branch that is not taken, and only gets a warning after the last change', async () => {
  const outcome = await inOttla('if false; then set -f; fi\nkafka-topics a\necho $((1 << 2))');
  expect(outcome).toMatchObject({ calls: 'a\n', refusal: undefined, skipped: ['echo $((1 << 2))'] });
});

test("the forms of Testcontainers' start scripts reach the server", async () => {
  const { server: started } = await traceOf(service, [
    'sh',
    '-c',
    `cat > /tmp/start.sh <<'END'
#!/bin/bash
source /etc/confluent/docker/bash-config
export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1,BROKER://$(hostname | cut -d' ' -f1):2 ADDRESS=$(hostname -i)
echo 'clientPort=2181' > zookeeper.properties
zookeeper-server-start zookeeper.properties &
sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure
echo 'kafka-storage format -t "$(kafka-storage random-uuid)"' >> /etc/confluent/docker/configure
echo '' > /etc/confluent/docker/ensure
/etc/confluent/docker/configure && exec /etc/confluent/docker/launch
END
while [ ! -f /tmp/start.sh ]; do sleep 0.1; done; /tmp/start.sh`,
  ]);
  const environment = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:1,BROKER://init:2' };
  expect(started).toMatchObject({ name: 'launch', doubt: undefined, environment });
});

test.each([
  ['python3 other.py; kafka-topics a', 'python3 other.py'],
  ['set -e; echo "on $(uname)"; kafka-topics a', 'uname'],
  ['kafka-topics a &&\ncurl -d {} http://connect:8083/c | grep -q UP', 'curl -d {} http://connect:8083/c | grep -q UP'],
  ['grep -n a topics.txt; kafka-topics a', 'grep -n a topics.txt'],
  ['until python3 ready.py; do sleep 1; done; kafka-topics a', 'python3 ready.py'],
])('an unknown result that no later command depends on only gets a warning: %s', async (script, line) => {
  expect(await inOttla(script)).toMatchObject({ calls: 'a\n', skipped: [line] });
});

test('a loop over an associative array runs if its rounds do not depend on each other', async () => {
  const loop = (body: string): ReturnType<typeof inOttla> =>
    inOttla(`declare -A m; m[b]=1; m[a]=2; for t in "\${!m[@]}"; do ${body}; done`);
  expect(await loop('kafka-topics $t ${m[$t]}')).toMatchObject({ calls: 'a|2\nb|1\n', status: 0 });
  expect((await loop('echo $t | kafka-console-producer --topic one')).refusal?.reason).toContain('associative array');
});

test('a script changes no file of the host', async () => {
  const { calls } = await inOttla('echo other > topics.txt; rm -r topics; kafka-topics $(cat topics.txt; ls topics*)');
  expect(calls).toBe('other|topics.json|topics.txt\n');
  expect(readFileSync(join(folder, 'init/topics.txt'), 'utf8')).toBe(FILES['init/topics.txt']);
});
