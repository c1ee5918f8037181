/** Bun has Node's modules, but not V8 and not Node's internal handles. */
export const isBun: boolean = 'bun' in process.versions;
