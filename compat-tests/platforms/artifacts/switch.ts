/** The dependency ottla-switch, in a project whose tests use Spring's own broker and Testcontainers. */
import { deepEqual, match } from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { installed, installJars, run, withoutNode } from '../../support/installed.ts';
import type { Checks } from './packages.ts';

const OFF = '-Dottla.switch=off';

const onBoot =
  (boot: string, ...flags: readonly string[]) =>
  async (folder: string): Promise<void> => {
    cpSync(join(repository, 'compat-tests/platforms/artifacts/switch'), folder, { recursive: true });
    const pom = join(folder, 'pom.xml');
    writeFileSync(pom, readFileSync(pom, 'utf8').replace('BOOT', boot));
    const { MAVEN_OPTS } = withoutNode();
    const maven = ['mvn', '-q', '-B', 'test', `-DargLine=${MAVEN_OPTS}`, ...installJars(), ...flags];
    const findings = join(folder, 'findings.xml');
    await run([installed.executable, 'run', '--findings-junit', findings, '--', ...maven], folder, { MAVEN_OPTS });
    const expected = flags.includes(OFF) ? /no client has connected/ : /Test: WithContextTest.writesWithUnsafeAcks/;
    match(readFileSync(findings, 'utf8'), expected);
  };

export const switchChecks: Checks = {
  'ottla-switch on Spring Boot 3.5': onBoot('3.5.7'),
  'the jar has no classes of other projects, which could hide the versions of a project': async (folder) => {
    const names = (await run(['unzip', '-Z1', installed.jar], folder)).split('\n');
    deepEqual(
      names.filter((name) => name.endsWith('.class') && !name.startsWith('ottla/')),
      [],
    );
  },
};

/** Each downloads another Spring and another Apache Kafka, or starts that. */
export const longSwitchChecks: Checks = {
  'ottla-switch on Spring Boot 3.0': onBoot('3.0.5'),
  'ottla-switch on Spring Boot 4': onBoot('4.2.0'),
  'ottla.switch=off runs Apache Kafka': onBoot('3.5.7', OFF, '-Dtest=WithContextTest,ImagesTest'),
};
