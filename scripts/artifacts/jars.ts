/** Builds the jars of packages/java, in the layout of a Maven repository. */
import { createHash } from 'node:crypto';
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { executableSuffix, platform, root, run, version } from './checkout.ts';
import { copyRuntime } from './runtime.ts';

const sources = join(root, 'packages/java');

/** Writes the files of an artifact, with the checksums that Maven expects. @param files their contents by the end of their names */
function deploy(repository: string, artifact: string, files: Readonly<Record<string, string | Buffer>>): void {
  const folder = join(repository, 'ottla', artifact, version);
  mkdirSync(folder, { recursive: true });
  for (const [ending, content] of Object.entries(files)) {
    const path = join(folder, `${artifact}-${version}${ending}`);
    writeFileSync(path, content);
    writeFileSync(`${path}.sha1`, createHash('sha1').update(content).digest('hex'));
  }
}

/** Beside a resource is the name of its folder in the cache, so that a start need not read the resource. */
function nameInCache(resource: string): void {
  const hash = createHash('sha256').update(readFileSync(resource)).digest('hex');
  writeFileSync(`${resource}.id`, `${version}-${hash.slice(0, 16)}`);
}

/** The classes, with the runtime for an installed Node, and the jar that turns the switch on. @param work an empty folder */
export async function buildJar(repository: string, work: string): Promise<void> {
  const pom = readFileSync(join(sources, 'pom.xml'), 'utf8').replace('0-SNAPSHOT', version);
  writeFileSync(join(work, 'pom.xml'), pom);
  for (const part of ['src/main', 'src/switch']) cpSync(join(sources, part), join(work, part), { recursive: true });
  const resources = join(work, 'src/main/resources');
  copyFileSync(join(root, 'LICENSE'), join(resources, 'META-INF/LICENSE'));
  copyRuntime(join(work, 'runtime'));
  mkdirSync(join(resources, 'ottla'));
  const zip = join(resources, 'ottla/runtime.zip');
  await run('jar', ['--create', '--no-manifest', '--file', zip, '-C', 'runtime', '.'], work);
  nameInCache(zip);
  await run('mvn', ['-q', '-B', 'compile', 'jar:jar', 'shade:shade'], work);
  // Editors show the Javadoc from this jar.
  await run(
    'jar',
    ['--create', '--file', 'sources.jar', '-C', 'src/main/java', '.', '-C', 'src/switch/java', 'ottla/switching'],
    work,
  );
  deploy(repository, 'ottla', {
    '.jar': readFileSync(join(work, `target/ottla-${version}.jar`)),
    '-sources.jar': readFileSync(join(work, 'sources.jar')),
    '.pom': pom,
  });
  await run('jar', ['--create', '--file', 'switch.jar', '-C', 'src/switch/resources', '.'], work);
  deploy(repository, 'ottla-switch', {
    '.jar': readFileSync(join(work, 'switch.jar')),
    '.pom': readFileSync(join(sources, 'switch-pom.xml'), 'utf8').replaceAll('0-SNAPSHOT', version),
  });
}

/** The executable as a resource. @param work an empty folder */
export async function buildPlatformJar(repository: string, executable: string, work: string): Promise<void> {
  const folder = join(work, 'ottla', platform);
  mkdirSync(folder, { recursive: true });
  const resource = join(folder, `ottla${executableSuffix}`);
  copyFileSync(executable, resource);
  nameInCache(resource);
  await run('jar', ['--create', '--file', 'platform.jar', 'ottla'], work);
  const pom = readFileSync(join(sources, 'platform-pom.xml'), 'utf8')
    .replaceAll('0-SNAPSHOT', version)
    .replaceAll('PLATFORM', platform);
  deploy(repository, `ottla-${platform}`, { '.jar': readFileSync(join(work, 'platform.jar')), '.pom': pom });
}
