/** Prints the milliseconds from the call that starts a broker until it returns, in each package. Run it on an idle machine. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { install, installed, run, withoutNode } from '../installed.ts';
import { mavenJars } from '../toolchain.ts';

const STARTS = 5;

const files = {
  'times.py': `
import ottla, time
for _ in range(${STARTS}):
    begin = time.monotonic()
    with ottla.start():
        print(round((time.monotonic() - begin) * 1000))
        time.sleep(1.5)  # The first broker writes its code cache.
`,
  'Times.java': `
class Times {
    public static void main(String[] args) {
        for (int i = 0; i < ${STARTS}; i++) {
            long begin = System.nanoTime();
            try (var broker = ottla.Ottla.start()) {
                System.out.println((System.nanoTime() - begin) / 1_000_000);
            }
        }
    }
}`,
  'go.mod': `module times\ngo 1.24\nrequire ottla v0.0.0\nreplace ottla => ${installed.goModule}\n`,
  'times.go': `
package main
import ("context"; "fmt"; "ottla"; "time")
func main() {
	for range ${STARTS} {
		begin := time.Now()
		broker, err := ottla.Run(context.Background())
		if err != nil { panic(err) }
		fmt.Println(time.Since(begin).Milliseconds())
		broker.Close()
	}
}`,
};

await install();
const classPath = [installed.jar, installed.platformJar, join(await mavenJars('com.grack:nanojson:1.9'), '*')];
const commands = {
  Python: ['python', 'times.py'],
  Java: ['java', '-cp', classPath.join(':'), 'Times.java'],
  Go: ['go', 'run', 'times.go'],
};
const folder = mkdtempSync(join(tmpdir(), 'ottla-times-'));
try {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  for (const [name, words] of Object.entries(commands)) {
    const output = await run(words, folder, withoutNode(dirname(installed.executable), installed.pythonBin));
    console.log(`${name}: ${output.trim().replaceAll('\n', ', ')} ms`);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
