/** Installs the package for Java or Go of the built checkout for this user, and prints the lines that a project needs. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { executableSuffix, root, run, version } from './checkout.ts';
import { buildExecutable } from './executable.ts';
import { buildJar } from './jars.ts';

async function installForJava(work: string): Promise<string> {
  const repository = join(work, 'maven');
  await buildJar(repository, work);
  const file = join(repository, 'ottla/ottla', version, `ottla-${version}`);
  await run('mvn', ['-q', '-B', 'install:install-file', `-Dfile=${file}.jar`, `-DpomFile=${file}.pom`], work);
  return `Ottla ${version} is in your local Maven repository. Its tests need Node on the path. Add to pom.xml:

  <dependency>
    <groupId>ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>${version}</version>
    <scope>test</scope>
  </dependency>

or to build.gradle:

  repositories { mavenLocal() }
  dependencies { testImplementation("ottla:ottla:${version}") }`;
}

async function installForGo(work: string): Promise<string> {
  const env = execFileSync('go', ['env', '-json', 'GOBIN', 'GOPATH'], { encoding: 'utf8' });
  const { GOBIN, GOPATH } = JSON.parse(env) as Record<'GOBIN' | 'GOPATH', string>;
  const folder = GOBIN || join(GOPATH.split(delimiter)[0] ?? '', 'bin');
  const command = join(folder, `ottla${executableSuffix}`);
  mkdirSync(folder, { recursive: true });
  rmSync(command, { force: true });
  const replacement = `ottla=${join(root, 'packages/go')}`;
  const isWindows = process.platform === 'win32';
  // A link keeps the command at the version of the module, and works with every build of Node. Windows cannot run one to a script.
  if (isWindows) {
    await run(process.execPath, ['scripts/tools/install.mjs']);
    await buildExecutable(command, work);
  } else symlinkSync(join(root, 'dist/cli/main.js'), command);
  const quoted = isWindows ? `"${replacement}"` : `'${replacement.replaceAll("'", String.raw`'\''`)}'`;
  return `Ottla ${version} is installed as ${command}. Keep this clone, and run in your module:

  go mod edit -require ottla@v0.0.0 -replace ${quoted}`;
}

const work = mkdtempSync(join(tmpdir(), 'ottla-install-'));
try {
  console.log(`\n${await (process.argv[2] === 'java' ? installForJava : installForGo)(work)}`);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
