/** In AlterReplicaLogDirs, asks an Ottla broker to let a withheld replica lead. No log directory has this path, because it is relative. */
export const ELECTABLE_PATH = 'ottla:electable';
