/** Loaded on first use: other modules import only its types. */
export type { ShareContext } from './fetch/share-request.ts';
export type { AskGroup } from './group-state.ts';
export type { GroupSettings, OffsetReset } from './settings.ts';
export { Share, type ShareFigures, type ShareSettings } from './share.ts';
