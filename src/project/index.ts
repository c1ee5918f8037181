/**
 * A project is the folder of an `ottla.yaml`, or else the folder in which `ottla start` was called. This module finds the project's broker,
 * and distinguishes it from other clusters.
 */
export { allProjects, nearestProject, PROJECT_FILE, projectAt, projectFileOf, runningProjects } from './finding.ts';
export { healthOf, problemsIn, settled } from './health.ts';
export { DETACHED_VARIABLE, Project, WATCH_MS } from './project.ts';
export type { DiagnosisEndpoint, KeptPorts, ProjectRecord, ProjectService } from './record.ts';
export {
  checkDefaultCluster,
  DEFAULT_BROKER,
  ownCluster,
  projectClients,
  ProjectError,
  projectOfVariables,
  projectVariable,
} from './unnamed-cluster.ts';
export { differences, type Inputs } from './differences.ts';
export { untilStopped } from './stopping.ts';
export { wipeData } from './wipe.ts';
export { isOfProject, joinProject, registerDetached, registerForeground, releaseCaller } from './starting.ts';
export { filesOfContents, flagInputs } from './inputs.ts';
export { portsOfService, withOccupant } from './occupant.ts';
export { inputsOf } from './inputs.ts';
