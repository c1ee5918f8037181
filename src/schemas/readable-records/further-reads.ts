/**
 * Limit of the reads after the original end of a compacted topic. A reader that is slower than the producers would never end.
 * The console's page imports this file, so it has no imports.
 */
export const MAX_FURTHER_READS = 5;
