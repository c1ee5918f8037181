import { diskFileSystem } from '../../base/index.ts';

/** Writes files that only their owner can read, and creates the folder if it is missing. Throws FileError. */
export function writePrivateFiles(folder: string, files: Readonly<Record<string, string>>): void {
  const before = process.umask(0o077);
  try {
    diskFileSystem.makeDirectory(folder);
    for (const [name, text] of Object.entries(files)) diskFileSystem.replaceFile(`${folder}/${name}`, text);
  } finally {
    process.umask(before);
  }
}

const unicodeEscape = (letter: string): string => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The text of a properties file. It is ASCII, because Java reads such files as Latin-1. */
export const propertiesText = (settings: Iterable<readonly string[]>): string =>
  [...settings]
    .map(([name = '', value = '']) => {
      const escaped = value.replaceAll('\\', '\\\\').replace(/^ |[^ -~]/g, unicodeEscape);
      return `${name.replace(/[^\w.-]/g, unicodeEscape)}=${escaped}\n`;
    })
    .join('');
