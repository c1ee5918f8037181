/** Folders of src that only group modules. */
const GROUPS = ['adapters', 'containers', 'front-ends', 'operations', 'remote', 'schemas', 'security'];

/** The module of a file, by its path relative to src. It is empty for a file outside of all modules. */
export function moduleOf(path: string): string {
  const [first = '', second = ''] = path.split('/').slice(0, -1);
  return GROUPS.includes(first) ? second : first;
}
