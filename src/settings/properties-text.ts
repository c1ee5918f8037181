const unicodeEscape = (letter: string): string => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The text of a properties file. It is ASCII, because Java reads such files as Latin-1. */
export const propertiesText = (settings: Iterable<readonly string[]>): string =>
  [...settings]
    .map(([name = '', value = '']) => {
      const escaped = value.replaceAll('\\', '\\\\').replace(/^ |[^ -~]/g, unicodeEscape);
      return `${name.replace(/[^\w.-]/g, unicodeEscape)}=${escaped}\n`;
    })
    .join('');
