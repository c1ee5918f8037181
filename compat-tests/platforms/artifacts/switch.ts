/** The dependency ottla-switch, in projects whose tests use Spring's own broker and Testcontainers. */
import { deepEqual, match } from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { installed, installJars, run, withoutNode } from '../../support/installed.ts';
import type { Checks } from './packages.ts';

const OFF = '-Dottla.switch=off';

/** Runs the tests of a project under `ottla run`, and returns its findings. */
async function findingsOf(folder: string, flags: readonly string[]): Promise<string> {
  const { MAVEN_OPTS } = withoutNode();
  const maven = ['mvn', '-q', '-B', 'test', `-DargLine=${MAVEN_OPTS}`, ...installJars(), ...flags];
  const findings = join(folder, 'findings.xml');
  const words = [installed.executable, 'run', '--findings-junit', findings, '--', ...maven];
  // No engine, also on a machine that has one.
  await run(words, folder, { MAVEN_OPTS, DOCKER_HOST: `unix://${folder}/absent.sock` });
  return readFileSync(findings, 'utf8');
}

const copy = (project: string, folder: string): void =>
  cpSync(join(repository, 'compat-tests/platforms/artifacts', project), folder, { recursive: true });

const onBoot =
  (boot: string, ...flags: readonly string[]) =>
  async (folder: string): Promise<void> => {
    copy('switch', folder);
    const pom = join(folder, 'pom.xml');
    writeFileSync(pom, readFileSync(pom, 'utf8').replace('BOOT', boot));
    const expected = flags.includes(OFF) ? /no client has connected/ : /Test: WithContextTest.writesWithUnsafeAcks/;
    match(await findingsOf(folder, flags), expected);
  };

const onTestcontainers =
  (version: string) =>
  async (folder: string): Promise<void> => {
    copy('testcontainers', folder);
    const flags = [`-Dtestcontainers.version=${version}`, ...(version.startsWith('1.') ? ['-Dprefix='] : [])];
    const findings = await findingsOf(folder, flags);
    match(findings, /Test: AnnotatedTest.writesWithUnsafeAcks/);
    // Testcontainers 1.18 has no hook for a new container.
    if (!version.startsWith('1.18.')) match(findings, /Test: RegistryTest.kafkaAndItsRegistryShareANetwork/);
  };

export const switchChecks: Checks = {
  'ottla-switch on Spring Boot 3.5': onBoot('3.5.16'),
  'ottla-switch on Testcontainers 2': onTestcontainers('2.0.5'),
  'the jar has no classes of other projects, which could hide the versions of a project': async (folder) => {
    const names = (await run(['unzip', '-Z1', installed.jar], folder)).split('\n');
    deepEqual(
      names.filter((name) => name.endsWith('.class') && !name.startsWith('ottla/')),
      [],
    );
  },
};

/** Each downloads other libraries, or starts Apache Kafka. */
export const longSwitchChecks: Checks = {
  'ottla-switch on Spring Boot 3.0': onBoot('3.0.5'),
  'ottla-switch on Spring Boot 4': onBoot('4.2.1'),
  'ottla-switch on Testcontainers 1.18': onTestcontainers('1.18.0'),
  'ottla-switch on Testcontainers 1.19': onTestcontainers('1.19.8'),
  'ottla-switch on Testcontainers 1.21': onTestcontainers('1.21.4'),
  'ottla.switch=off runs Apache Kafka': onBoot('3.5.16', OFF, '-Dtest=WithContextTest'),
};
