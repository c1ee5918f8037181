import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { isInside } from './is-inside.ts';
import { realPath } from './path-identity.ts';

export function isLink(path: string): boolean {
  try {
    return lstatSync(path).isSymbolicLink();
  } catch {
    return false;
  }
}

/** Where a read or write of an absolute path would end, also if the file does not exist yet. */
function targetOf(path: string): string {
  if (existsSync(path) || dirname(path) === path) return realPath(path);
  const own = join(targetOf(dirname(path)), basename(path));
  // Creating a file would follow a link without a target, to a place that cannot be known before.
  return isLink(own) ? sep : own;
}

/** The folder of a git clone. Its files come from other people, so they may lead only to files inside of it. */
export class Repository {
  readonly root: string;

  /** @param root a folder that stands for a repository, such as that of a project without git */
  constructor(root: string) {
    this.root = realPath(resolve(root));
  }

  /** A repository with the user's dotfiles does not count, because the whole home folder would be inside of it. */
  static around(start: string): Repository | undefined {
    const home = realPath(homedir());
    for (let folder = resolve(start); !isInside(home, realPath(folder)); folder = dirname(folder)) {
      if (existsSync(join(folder, '.git'))) return new Repository(folder);
      if (dirname(folder) === folder) break;
    }
    return undefined;
  }

  /** Follows symbolic links. A folder `.git` does not count, because it has the user's credentials and hooks. */
  contains(path: string): boolean {
    const target = targetOf(resolve(path));
    return isInside(target, this.root) && !relative(this.root, target).toLowerCase().split(sep).includes('.git');
  }
}

/** The first symbolic link below a folder, at any depth. */
export function linkIn(folder: string): string | undefined {
  try {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      const link = entry.isSymbolicLink() ? path : entry.isDirectory() ? linkIn(path) : undefined;
      if (link !== undefined) return link;
    }
  } catch {
    // The code that opens the folder reports that it is missing or unreadable.
  }
  return undefined;
}
