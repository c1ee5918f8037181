/**
 * How long a test in Python, Java or Go waits for its first broker and for further ones, in alternating built checkouts:
 * `node --import tsx bench/further-brokers.ts [--checkout FOLDER] [--rounds 3] [--only Go,Java,Python]`.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { repository } from '../compat-tests/brokers.ts';
import { mavenJars } from '../compat-tests/toolchain.ts';
import { median } from './slope.ts';

const STARTS = 8;

/** Builds a program in the folder, and returns its command. It prints the milliseconds of each start and stop. */
type Build = (checkout: string, folder: string) => string[] | Promise<string[]>;

const BUILDS: Readonly<Record<string, Build>> = {
  Go(checkout, folder) {
    const source = `package main
      import ("context"; "fmt"; "ottla"; "time")
      func main() {
        for range ${STARTS} {
          begin := time.Now()
          broker, err := ottla.Run(context.Background())
          if err != nil { panic(err) }
          started := time.Now()
          broker.Close()
          fmt.Println(started.Sub(begin).Seconds() * 1000, time.Since(started).Seconds() * 1000)
        }
      }`;
    writeFileSync(join(folder, 'times.go'), source);
    const module = `module times\ngo 1.24\nrequire ottla v0.0.0\nreplace ottla => ${checkout}/packages/go\n`;
    writeFileSync(join(folder, 'go.mod'), module);
    execFileSync('go', ['build', '-o', 'times', '.'], { cwd: folder });
    return [join(folder, 'times')];
  },
  async Java(checkout, folder) {
    const source = `class Times {
      public static void main(String[] args) {
        for (int i = 0; i < ${STARTS}; i++) {
          long begin = System.nanoTime();
          var broker = ottla.Ottla.start();
          long started = System.nanoTime();
          broker.close();
          System.out.println((started - begin) / 1e6 + " " + (System.nanoTime() - started) / 1e6);
        }
      }
    }`;
    writeFileSync(join(folder, 'Times.java'), source);
    const libraries: string[] = [];
    for (const artifact of [
      'com.grack:nanojson:1.9',
      'org.junit.platform:junit-platform-launcher:1.13.4',
      'org.apache.kafka:kafka-clients:3.9.1',
    ])
      libraries.push(await mavenJars(artifact));
    const classPath = [join(folder, 'classes'), ...libraries.map((each) => join(each, '*'))].join(delimiter);
    const sources = join(checkout, 'packages/java/src/main/java');
    execFileSync('javac', ['-cp', classPath, '-sourcepath', sources, '-d', 'classes', 'Times.java'], { cwd: folder });
    return ['java', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath, 'Times'];
  },
  Python: (checkout) => [
    'python3',
    '-Bc',
    `import sys, time
sys.path.insert(0, ${JSON.stringify(join(checkout, 'packages/python/src'))})
import ottla
ottla._process.command = lambda: ["ottla"]
for _ in range(${STARTS}):
    begin = time.monotonic()
    broker = ottla.start()
    started = time.monotonic()
    broker.stop()
    print((started - begin) * 1000, (time.monotonic() - started) * 1000)`,
  ],
};

const { values: options } = parseArgs({
  options: {
    checkout: { type: 'string', multiple: true, default: [] },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: Object.keys(BUILDS).join() },
  },
});
// Node would read these certificates at each start, which takes longer than the start of a broker.
delete process.env['NODE_EXTRA_CA_CERTS'];

const checkouts = [repository, ...options.checkout].map((each) => resolve(each));
const home = mkdtempSync(join(tmpdir(), 'ottla-further-'));
console.log('| package | checkout | first start | further start | stop |\n| --- | --- | --: | --: | --: |');
try {
  for (const checkout of checkouts) writeCodeCaches(checkout);
  for (const language of options.only.split(',')) await measure(language);
} finally {
  rmSync(home, { recursive: true });
}
console.log(`\nMedians and ranges in ms, Node ${process.versions.node}, load average ${loadavg()[0]?.toFixed(1)}.`);

/** The command writes them after a second. */
function writeCodeCaches(checkout: string): void {
  execFileSync(process.execPath, [join(checkout, 'dist/cli/main.js'), 'run', '--', 'sleep', '1.5']);
}

async function measure(language: string): Promise<void> {
  const build = BUILDS[language];
  if (build === undefined) throw new Error(`no package ${language}; there are ${Object.keys(BUILDS).join(', ')}`);
  const runs = [];
  for (const checkout of checkouts) {
    const folder = mkdtempSync(join(home, 'build-'));
    symlinkSync(join(checkout, 'dist/cli/main.js'), join(folder, 'ottla'));
    const env = { ...process.env, PATH: [folder, process.env['PATH']].join(delimiter) };
    const times = { first: [] as number[], further: [] as number[], stop: [] as number[] };
    runs.push({ checkout, env, words: await build(checkout, folder), times });
  }
  for (let round = 0; round < Number(options.rounds); round++)
    for (const { words, env, times } of runs) {
      const lines = execFileSync(words[0] ?? '', words.slice(1), { env, encoding: 'utf8' });
      for (const [index, line] of lines.trim().split('\n').entries()) {
        const [startMs = NaN, stopMs = NaN] = line.split(' ').map(Number);
        (index === 0 ? times.first : times.further).push(startMs);
        times.stop.push(stopMs);
      }
    }
  for (const { checkout, times } of runs)
    console.log(`| ${language} | ${checkout} | ${Object.values(times).map(spread).join(' | ')} |`);
}

function spread(figures: readonly number[]): string {
  return `${median(figures).toFixed(0)} (${Math.min(...figures).toFixed(0)}–${Math.max(...figures).toFixed(0)})`;
}
