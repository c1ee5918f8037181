/** What the variables and files of a container mean for its broker, and what `ottla start` does as the program of Ottla's image. */
export { thisContainer } from './container.ts';
export { clusterFolderNotes, ImageStart, openImage } from './image-start.ts';
export { followController, writeImageState, writeProxyState } from './image-state.ts';
export {
  BITNAMI_CONFIG_FOLDERS,
  refuse,
  resolveVariables,
  variableNotes,
  type Container,
  type Variables,
} from './variables.ts';
export { containerSettings, effectiveVariables, namedConfigs } from './container-settings.ts';
export { ignoredVariables, isKnownImage, releaseOf, releaseText, type ContainerDescription } from './description.ts';
export {
  filledLines,
  imageOf,
  isEntryPoint,
  partsOf,
  ZOOKEEPER_LINES,
  type Image,
  type LineValues,
  type Role,
} from './images.ts';
export { checkImages, countsAs, dockerAdvice, FOR_DOCKER } from './image-setting.ts';
