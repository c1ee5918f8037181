/** The project's file is read without a flag, so the files that it leads to must be in its repository. */
import { diskFileSystem, realPath, Repository } from '../../../base/index.ts';
import { dirname, join, resolve } from 'node:path';
import type { SchemaSearch } from '../../../schemas/registry/index.ts';

export const repositoryOf = (file: string): Repository =>
  Repository.around(dirname(file)) ?? new Repository(dirname(file));

/** Returns the path, or throws. @param repository undefined for a file that the user has named */
export function insideOf(repository: Repository | undefined, path: string): string {
  if (repository?.contains(path) !== false) return path;
  const target = realPath(resolve(path));
  const subject = target === resolve(path) ? path : `${path} leads to ${target}, which`;
  throw new Error(
    `${subject} is outside the repository ${repository.root}. Copy it there, or allow it by naming ottla.yaml with --contents`,
  );
}

/** A search for imports lists whole folders, so it skips a link that leads outside. */
export const filesOf = (repository: Repository | undefined): SchemaSearch['fs'] => ({
  info: (path) =>
    repository?.contains(path) === false && diskFileSystem.info(path) === undefined
      ? undefined
      : diskFileSystem.info(insideOf(repository, path)),
  list: (path) =>
    diskFileSystem.list(insideOf(repository, path)).filter((name) => repository?.contains(join(path, name)) !== false),
  readFile: (path) => diskFileSystem.readFile(insideOf(repository, path)),
});
