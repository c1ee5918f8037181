import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';

/** Reads a file from its start to its end. Unlike `FileSystem`, it also reads pipes, such as `<(command)` of a shell. */
export const streamOfFile = (path: string): Readable => createReadStream(path);
