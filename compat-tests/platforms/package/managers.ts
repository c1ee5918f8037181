/**
 * The README's way to install the last commit, with the newest release of each package manager. Each check also installs from the
 * lock file in another folder, as a team's CI does.
 */
import { equal, ok } from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { version } from '../../../scripts/artifacts/checkout.ts';
import { repository } from '../../support/brokers.ts';
import { downloadVariables } from '../../support/extra-certificates.ts';
import { LIMIT_MS, run } from '../../support/installed.ts';
import type { Tally } from '../../support/tally.ts';

const TARBALL = `ottla-${version}.tgz`;
const NPM = { installs: ['npm ci', 'npm install'] } as const;

/** A manager without `add` runs the README's line. The others add the tarball that the line has packed. */
const MANAGERS: readonly { name: string; add?: string; installs: readonly string[] }[] = [
  { name: 'npm@11', ...NPM },
  { name: 'npm@latest', ...NPM },
  { name: 'pnpm@latest', add: 'pnpm add -D', installs: ['pnpm install --frozen-lockfile'] },
  { name: 'yarn@1', add: 'yarn add -D', installs: ['yarn install --frozen-lockfile'] },
  { name: 'bun@latest', add: 'bun add -D', installs: ['bun install --frozen-lockfile'] },
];

/** Uses the registry and a codec, whose libraries the test kit loads on demand. */
const USE = `require('ottla/testing').startBroker({ schemaRegistry: true }).then(async (broker) => {
  const body = JSON.stringify({ schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Order { string drink = 1; }' });
  const headers = { 'content-type': 'application/json' };
  await fetch(broker.schemaRegistryUrl + '/subjects/orders-value/versions', { method: 'POST', headers, body });
  await broker.produce('orders', { value: { drink: 'coffee' }, schema: true });
  console.log((await broker.records('orders'))[0].decodedValue.drink);
  await broker.stop();
})`;

function readmeLine(): string {
  const line = /^\| \[JavaScript\][^`]*`([^`]*)`/m.exec(readFileSync(join(repository, 'README.md'), 'utf8'))?.[1];
  ok(line !== undefined, 'the README has no line for JavaScript');
  return line.replace('URL-OF-THIS-REPOSITORY', pathToFileURL(repository).href);
}

export async function checkManagers(tally: Tally, work: string, only: string): Promise<void> {
  let packed: string | undefined;
  for (const { name, add, installs } of MANAGERS.filter((each) => each.name.includes(only))) {
    const check = async (): Promise<void> => {
      const home = mkdtempSync(join(work, 'manager-'));
      await run(['npm', 'install', '--no-audit', '--prefix', 'tool', name], home, downloadVariables());
      const folders = [join(home, 'tool/node_modules/.bin'), dirname(process.execPath), process.env['PATH']];
      const registry = (await run(['npm', 'config', 'get', 'registry'], home)).trim();
      const env = { ...downloadVariables(), PATH: folders.join(delimiter), YARN_REGISTRY: registry };
      const shell = (line: string, cwd: string): Promise<string> =>
        run(['sh', '-c', line], cwd, { ...env, YARN_CACHE_FOLDER: `${cwd}-cache` });
      const expectUsable = async (cwd: string): Promise<void> => {
        equal(await shell('node_modules/.bin/ottla --version', cwd), `${version}\n`);
        equal(await run(['node', '--eval', USE], cwd, env), 'coffee\n');
      };

      const shop = join(home, 'shop');
      mkdirSync(shop);
      writeFileSync(join(shop, 'package.json'), '{ "private": true }');
      if (add === undefined) await shell(readmeLine(), shop);
      else {
        if (packed === undefined) await shell(readmeLine().split('&&')[0] ?? '', shop);
        else cpSync(packed, join(shop, TARBALL));
        await shell(`${add} ./${TARBALL}`, shop);
      }
      packed = join(shop, TARBALL);
      await expectUsable(shop);
      for (const [index, install] of installs.entries()) {
        const clone = join(home, `clone-${index}`);
        cpSync(shop, clone, { recursive: true, filter: (path) => path !== join(shop, 'node_modules') });
        await shell(install, clone);
        await expectUsable(clone);
      }
    };
    await tally.check(`${name} installs the package, also from its lock file`, check, 3 * LIMIT_MS);
  }
}
