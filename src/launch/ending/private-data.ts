/** On a node with security, other users of the machine must not read the records and credentials from the disk. */
import { keepNewFilesPrivate, makePrivate } from '../../base/index.ts';
import { isOwnFolder } from '../../storage/index.ts';
import type { StartPlan } from '../start-plan.ts';
import { hasSecurity } from './open-access.ts';

const hasPrivateData = ({ isInMemory, settings }: StartPlan): boolean => !isInMemory && hasSecurity(settings);

/** For the files that the nodes will create, in any folder. */
export function protectNewFiles(plan: StartPlan): void {
  if (hasPrivateData(plan)) keepNewFilesPrivate();
}

/** For the files of earlier starts. A folder that the user has created keeps its mode, because it may have other uses. */
export function protectOwnFolders(plan: StartPlan): void {
  if (hasPrivateData(plan)) for (const folder of plan.folders) if (isOwnFolder(plan.fs, folder)) makePrivate(folder);
}
