/** The one step for Python, Java and Go, as the README gives it, from the last commit. Each builds Ottla anew, so they are in the long form. */
import { equal, match } from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { platform, version } from '../../../scripts/artifacts/checkout.ts';
import { repository } from '../../support/brokers.ts';
import { downloadVariables } from '../../support/extra-certificates.ts';
import { installed, run, withoutNode } from '../../support/installed.ts';
import type { Checks } from './packages.ts';

const url = `git+${pathToFileURL(repository).href}`;

/** Runs the script in a new clone, and copies an example beside it. Resolves to the script's output. */
async function installFromClone(folder: string, script: string, example: string): Promise<string> {
  await run(['git', 'clone', '-q', repository, 'a clone'], folder);
  cpSync(join(repository, 'docs/examples', example), join(folder, 'shop'), { recursive: true });
  return run(['npm', 'run', script, '--', '../shop'], join(folder, 'a clone'), {
    ...downloadVariables(),
    GOBIN: join(folder, 'bin'),
  });
}

/** Installs the package without any flag, and runs the example for pytest. */
const forPython =
  (installer: 'pip' | 'uv', source: string) =>
  async (folder: string): Promise<void> => {
    const home = join(folder, 'python');
    const env = { ...downloadVariables(), ...withoutNode(join(home, 'bin')), VIRTUAL_ENV: home };
    await run(['python3', '-m', 'venv', home], folder);
    if (installer === 'uv') await run(['pip', 'install', '-q', 'uv'], folder, env);
    const shop = join(folder, 'shop');
    cpSync(join(repository, 'docs/examples/pytest'), shop, { recursive: true });
    const pip = installer === 'uv' ? ['uv', 'pip'] : ['pip'];
    await run([...pip, 'install', '-q', source, '-r', 'requirements.txt'], shop, env);
    await run(['ottla', 'run', '--', 'ottla', 'topics', 'create', 'orders'], shop, env);
    await run(['pytest', '-q'], shop, env);
  };

export const cloneChecks: Checks = {
  'pip installs from git, without Node': forPython('pip', `${url}#subdirectory=packages/python`),
  'uv installs from git, without Node': forPython('uv', `${url}#subdirectory=packages/python`),
  'uv installs the wheel, without Node': forPython('uv', installed.wheel),
  'install:java prints a dependency with which the example passes without Node': async (folder) => {
    const printed = await installFromClone(folder, 'install:java', 'junit5');
    match(printed, new RegExp(`<artifactId>ottla-switch</artifactId>\\s+<version>${version}<`));
    match(printed, new RegExp(`add ottla:ottla-${platform} too`));
    await run(['mvn', '-q', '-B', 'test', `-Dottla.artifact=ottla-${platform}`], join(folder, 'shop'), withoutNode());
  },
  'install:go adds a package and leaves go.mod valid for others, and the example passes': async (folder) => {
    const printed = await installFromClone(folder, 'install:go', 'go');
    const shop = join(folder, 'shop');
    match(printed, /import "shop\/third_party\/ottla"/);
    const read = (...parts: string[]): string => readFileSync(join(...parts), 'utf8');
    equal(read(shop, 'go.mod'), read(repository, 'docs/examples/go/go.mod'));
    // The example is written for the archive.
    await run(['go', 'mod', 'edit', '-droprequire', 'ottla', '-dropreplace', 'ottla'], shop);
    for (const name of readdirSync(shop).filter((each) => each.endsWith('.go')))
      writeFileSync(join(shop, name), read(shop, name).replace('\t"ottla"', '\t"shop/third_party/ottla"'));
    await run(['go', 'test', '-count=1', '.'], join(folder, 'shop'), { GOBIN: join(folder, 'bin') });
  },
};
