/** The web console. Its server is loaded for the first browser; `page/` is bundled by scripts/console-page.mjs. */
export type { RequestRow } from './api.ts';
export { openConsole, type OpenConsole } from './open-console.ts';
export { needsTls, ownTarget } from './own-cluster.ts';
export type { FindingRow } from './api.ts';
export type { ConsoleControl, ConsoleTarget } from './target.ts';
