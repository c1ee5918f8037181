import { homedir } from 'node:os';
import { join } from 'node:path';
import { isAccessible } from '../settings/index.ts';
import { diskFileSystem } from '../base/index.ts';

/** Where `go env -w` writes (`go help environment`, os.UserConfigDir). */
function settingsFile({ GOENV, APPDATA = '', XDG_CONFIG_HOME }: NodeJS.ProcessEnv): string {
  const folders: Partial<Record<NodeJS.Platform, string>> = {
    win32: APPDATA,
    darwin: join(homedir(), 'Library/Application Support'),
  };
  return GOENV || join(folders[process.platform] ?? (XDG_CONFIG_HOME || join(homedir(), '.config')), 'go/env');
}

/**
 * Go's cache does not know the broker. It would replay a result in the next cell of a matrix, and in a later run without Ottla.
 * With `-count`, `go test` neither reads nor writes that cache.
 */
export function withoutGoTestCache(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const path = settingsFile(variables);
  // The variable replaces the flags of that file.
  const written = isAccessible(path)
    ? /^GOFLAGS=(.*)$/m.exec(diskFileSystem.readFile(path).toString())?.[1]
    : undefined;
  const flags = variables['GOFLAGS'] || (written ?? '');
  return /(^|\s)--?count=/.test(flags) ? variables : { ...variables, GOFLAGS: `${flags} -count=1`.trim() };
}
