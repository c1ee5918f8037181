/** The topic that holds all schemas. It has one partition and is compacted. */
export const SCHEMAS_TOPIC = '_schemas';
