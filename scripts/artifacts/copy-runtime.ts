/** Copies the runtime to the folder in the first argument. The build of packages/python calls this. */
import { copyRuntime } from './runtime.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('name the folder for the runtime');
copyRuntime(folder);
