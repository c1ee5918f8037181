/**
 * What the first broker adds to a run of one test in Go, pytest and JUnit, with the installed artifacts: the time of a run whose test
 * writes and reads a record, minus that of a run whose test is empty. All runs alternate. Options: --rounds N (15).
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { install, installed, run, withoutNode } from '../compat-tests/support/installed.ts';
import { mavenJars } from '../compat-tests/support/toolchain.ts';

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '15' } } });
/** The broker's process ends after the tests, and must not slow down the next run. */
const PAUSE_MS = 150;

const FILES = {
  'go.mod': 'module first\n\ngo 1.27\n\nrequire ottla v0.0.0\n\nreplace ottla => ./ottla-go\n',
  'first_test.go': `package first
import ("ottla"; "testing")
func TestEmpty(t *testing.T) {}
func TestBroker(t *testing.T) {
  broker := ottla.Start(t)
  if _, err := broker.Produce(t.Context(), "orders", ottla.Record{Value: "tea"}); err != nil { t.Fatal(err) }
  if _, err := broker.WaitForRecords(t.Context(), "orders", ottla.Record{Value: "tea"}); err != nil { t.Fatal(err) }
}`,
  'test_first.py': `def test_Empty(): pass
def test_Broker(ottla):
    ottla.produce("orders", "tea")
    ottla.wait_for_records("orders", "tea")
`,
  'Tests.java': `import org.junit.jupiter.api.Test;
class Empty { @Test void test() {} }
@org.junit.jupiter.api.extension.ExtendWith(ottla.OttlaExtension.class)
class Broker {
  @Test void test(ottla.Ottla broker) {
    broker.produce("orders", "tea");
    broker.waitForRecords("orders", ottla.TestRecord.of("tea"));
  }
}`,
};

type Test = 'Empty' | 'Broker';

await install();
const folder = mkdtempSync(join(tmpdir(), 'ottla-first-broker-'));
try {
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  cpSync(installed.goModule, join(folder, 'ottla-go'), { recursive: true });
  const libraries = [
    'org.junit.platform:junit-platform-console-standalone:6.1.3',
    'org.apache.kafka:kafka-clients:4.4.0',
  ];
  const jars = [installed.jar];
  for (const library of libraries) jars.push(join(await mavenJars(library), '*'));
  await run(['go', 'test', '-c', '-o', 'first.test'], folder);
  await run(['javac', '-cp', jars.join(':'), 'Tests.java'], folder);
  const junit = (test: Test, ...more: string[]): Promise<string> => {
    const launcher = ['org.junit.platform.console.ConsoleLauncher', 'execute', '--fail-if-no-tests'];
    return run(['java', '-cp', ['.', ...jars, ...more].join(':'), ...launcher, '-c', test], folder);
  };
  const pytest = ['pytest', '-q', '--disable-plugin-autoload', '-p', 'ottla'];
  const runners = Object.entries<(test: Test) => Promise<string>>({
    Go: (test) => run(['./first.test', '-test.run', test], folder, withoutNode(dirname(installed.executable))),
    pytest: (test) => run([...pytest, '-k', test], folder, withoutNode(installed.pythonBin)),
    'JUnit, with Node': (test) => junit(test),
    'JUnit, with the platform jar': (test) => junit(test, installed.platformJar),
  }).map(([name, runTest]) => ({ name, runTest, addedMs: [] as number[] }));

  for (let round = 0; round <= Number(options.rounds); round++)
    for (const { runTest, addedMs } of runners) {
      const time = async (test: Test): Promise<number> => {
        await sleep(PAUSE_MS);
        const startMs = performance.now();
        await runTest(test);
        return performance.now() - startMs;
      };
      const added = (await time('Broker')) - (await time('Empty'));
      // The first round unpacks files and writes caches.
      if (round > 0) addedMs.push(added);
    }

  const medians = runners.map(({ addedMs }) => addedMs.toSorted((a, b) => a - b)[addedMs.length >> 1]!);
  for (const [index, { name }] of runners.entries())
    console.log(`${name}: ${medians[index]!.toFixed(0)} ms, ${(medians[index]! / medians[0]!).toFixed(2)} of Go's`);
} finally {
  rmSync(folder, { recursive: true });
}
