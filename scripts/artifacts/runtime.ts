/** The runtime: the files that the command needs besides Node. The wheel, the jar and the executable each carry it. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './checkout.ts';

interface LockedPackage {
  readonly link?: true;
  readonly dev?: true;
  readonly optional?: true;
  readonly devOptional?: true;
}

/** Files of dependencies that Node never reads. */
const UNUSED = /\.(d\.[cm]?ts|map)$|\/(readme|changelog)\.md$|^node_modules\/bintrees\/test\//i;

/** Paths with slashes, relative to the checkout. Nested packages are left out, because the lock file lists them separately. */
function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return [`${folder}/${entry.name}`];
    return entry.name === 'node_modules' ? [] : filesIn(`${folder}/${entry.name}`);
  });
}

/**
 * Returns the sorted paths of all of dist/ and of the production dependencies.
 * @param target `this machine` adds the native modules and V8's code cache
 */
export function runtimeFiles(target: 'any machine' | 'this machine'): string[] {
  if (!existsSync(join(root, 'dist/cli/main.js'))) throw new Error(`${root} is not built: run npm ci there`);
  const isPortable = target === 'any machine';
  const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, LockedPackage>;
  };
  const ofPackages = Object.entries(lock.packages)
    .filter(([folder, { dev, link }]) => folder.startsWith('node_modules/') && dev !== true && link !== true)
    .filter(([folder, each]) => !(each.optional ?? each.devOptional) || (!isPortable && existsSync(join(root, folder))))
    .flatMap(([folder]) => filesIn(folder))
    .filter((path) => !UNUSED.test(path));
  const ownCache = `-${process.version}-${process.arch}.cache`;
  const ofDist = filesIn('dist').filter((path) => !path.includes('.cache') || (!isPortable && path.endsWith(ownCache)));
  return ['package.json', 'LICENSE', ...ofDist, ...ofPackages].sort();
}

/** Copies the runtime for any machine to `folder`. */
export function copyRuntime(folder: string): void {
  for (const path of runtimeFiles('any machine')) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    copyFileSync(join(root, path), join(folder, path));
  }
}
