/** The flags, variables and files of a start by name, with their values or digests. */
export type Inputs = Readonly<Record<string, string>>;

/** The start of a value that is not shown. */
export const DIGEST = 'sha256:';

/** One indented line for each of these names whose value differs. No line has a secret. */
export function differences(running: Inputs, asked: Inputs, names = Object.keys({ ...running, ...asked })): string[] {
  return names.flatMap((name) => {
    const before = running[name];
    const now = asked[name];
    if (before === now) return [];
    const shown = (value = ''): string => (value === '' || value.startsWith(DIGEST) ? name : `${name} ${value}`);
    if (before === undefined) return `  ${shown(now)} was added after the broker started`;
    if (now === undefined) return `  ${shown(before)} was used to start the broker, and is missing now`;
    return before.startsWith(DIGEST) ? `  ${name} has changed` : `  ${name} has changed from ${before} to ${now}`;
  });
}
