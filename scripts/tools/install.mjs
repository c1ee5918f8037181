// Adds the packages of this workspace to node_modules, in the versions of the lock file, if one is missing.
import { execSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const root = new URL('../..', import.meta.url);
const { devDependencies } = JSON.parse(readFileSync(new URL('package.json', import.meta.url), 'utf8'));
if (!Object.keys(devDependencies).every((name) => existsSync(new URL(`node_modules/${name}/package.json`, root)))) {
  console.error('ottla: installing the tools of scripts/tools/package.json');
  execSync('npm install --workspaces --include-workspace-root --include=dev --no-save --ignore-scripts', {
    cwd: root,
    stdio: ['ignore', process.stderr, process.stderr],
  });
}
