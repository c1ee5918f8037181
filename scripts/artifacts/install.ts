/** Installs the package for Java or Go of the built checkout for this user, and prints the lines that a project needs. */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { executableSuffix, platform, root, run, version } from './checkout.ts';
import { buildExecutable, installedNodeLicence } from './executable.ts';
import { buildJar, buildPlatformJar } from './jars.ts';

const GO_COPY = 'third_party/ottla';
const GO_VERSION = '1.27';
/** Without this file, an older Go would only say that build constraints exclude all files. */
const FOR_OLDER_GO = `//go:build !go${GO_VERSION}\n\npackage ottla\n\nconst _ int = "Ottla needs Go ${GO_VERSION} or newer"\n`;

/** Returns the sentence for the user. Not every build of Node makes an executable, and tests with Node need none. */
async function addPlatformJar(repository: string, work: string): Promise<string> {
  try {
    await run(process.execPath, ['scripts/tools/install.mjs']);
    const executable = join(work, `ottla${executableSuffix}`);
    await buildExecutable(executable, work, installedNodeLicence());
    await buildPlatformJar(repository, executable, mkdtempSync(join(work, 'jar-')));
    return `For tests without Node on the path, add ottla:ottla-${platform} too.`;
  } catch (error) {
    return `The tests need Node on the path, because ottla:ottla-${platform} cannot be built: ${(error as Error).message}`;
  }
}

async function installForJava(work: string): Promise<string> {
  const repository = join(work, 'maven');
  await buildJar(repository, mkdtempSync(join(work, 'jar-')));
  const withoutNode = await addPlatformJar(repository, mkdtempSync(join(work, 'platform-')));
  for (const artifact of readdirSync(join(repository, 'ottla'))) {
    const file = join(repository, 'ottla', artifact, version, `${artifact}-${version}`);
    const sources = existsSync(`${file}-sources.jar`) ? [`-Dsources=${file}-sources.jar`] : [];
    const files = [`-Dfile=${file}.jar`, `-DpomFile=${file}.pom`, ...sources];
    await run('mvn', ['-q', '-B', 'install:install-file', ...files], work);
  }
  return `Ottla ${version} is in your local Maven repository. To run @EmbeddedKafka and Testcontainers on it, add to pom.xml:

  <dependency>
    <groupId>ottla</groupId>
    <artifactId>ottla-switch</artifactId>
    <version>${version}</version>
    <scope>test</scope>
  </dependency>

or to build.gradle:

  repositories { mavenLocal { content { includeGroup("ottla") } } }
  dependencies { testImplementation("ottla:ottla-switch:${version}") }

The artifact ottla:ottla has the same API, and replaces nothing.
${withoutNode}`;
}

/** The copy is a package of the user's module. A `replace` in go.mod would break `go install` and all who import that module. */
async function addToGoModule(module: string): Promise<string> {
  const copy = join(module, GO_COPY);
  const source = join(root, 'packages/go');
  if (!existsSync(join(module, 'go.mod'))) throw new Error(`${module} has no go.mod; name the folder of your module`);
  const isEarlierCopy = (): boolean =>
    existsSync(join(copy, 'start.go')) && /^package ottla\r?$/m.test(readFileSync(join(copy, 'start.go'), 'utf8'));
  if (existsSync(copy) && !isEarlierCopy()) throw new Error(`${copy} exists, and is not Ottla's package; move it away`);
  const read = execFileSync('go', ['mod', 'edit', '-json'], { cwd: module, encoding: 'utf8' });
  const { Module } = JSON.parse(read) as { Module: { Path: string } };
  const wasModule = existsSync(join(copy, 'go.mod'));
  if (wasModule) await run('go', ['mod', 'edit', '-droprequire', 'ottla', '-dropreplace', 'ottla'], module);
  rmSync(copy, { recursive: true, force: true });
  mkdirSync(copy, { recursive: true });
  // The constraint sets the version of the language, which the user's go.mod may have lower.
  for (const name of readdirSync(source).filter((each) => /(?<!_test)\.go$/.test(each)))
    writeFileSync(join(copy, name), `//go:build go${GO_VERSION}\n\n${readFileSync(join(source, name), 'utf8')}`);
  writeFileSync(join(copy, 'older.go'), FOR_OLDER_GO);
  cpSync(join(root, 'LICENSE'), join(copy, 'LICENSE'));
  const how = wasModule ? 'Commit it with go.mod, and change your imports of ottla to' : 'Commit it, and write';
  return `The Go package is in ${copy}. ${how}: import "${Module.Path}/${GO_COPY}"`;
}

async function installForGo(work: string, module: string | undefined): Promise<string> {
  // npm runs a script in the clone, and keeps the user's folder in INIT_CWD.
  const added =
    module === undefined
      ? 'To add the Go package to a project, run: npm run install:go -- FOLDER-OF-YOUR-MODULE'
      : await addToGoModule(resolve(process.env['INIT_CWD'] ?? '.', module));
  const env = execFileSync('go', ['env', '-json', 'GOBIN', 'GOPATH'], { encoding: 'utf8' });
  const { GOBIN, GOPATH } = JSON.parse(env) as Record<'GOBIN' | 'GOPATH', string>;
  const folder = GOBIN || join(GOPATH.split(delimiter)[0] ?? '', 'bin');
  const command = join(folder, `ottla${executableSuffix}`);
  mkdirSync(folder, { recursive: true });
  rmSync(command, { force: true });
  // A link keeps the command at the version of the module, and works with every build of Node. Windows cannot run one to a script.
  if (process.platform === 'win32') {
    await run(process.execPath, ['scripts/tools/install.mjs']);
    await buildExecutable(command, work, installedNodeLicence());
  } else symlinkSync(join(root, 'dist/cli/main.js'), command);
  return `Ottla ${version} is installed as ${command}. Keep this clone.\n${added}`;
}

const [language, module] = process.argv.slice(2);
const work = mkdtempSync(join(tmpdir(), 'ottla-install-'));
try {
  console.log(`\n${await (language === 'java' ? installForJava(work) : installForGo(work, module))}`);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
