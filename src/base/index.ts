export { addressBytes, addressOfBytes, addressText, isLoopback, MAX_PORT, parseAddress } from './address.ts';
export { AdvancingClock } from './advancing-clock.ts';
export { assert, InvariantError, never } from './assert.ts';
export { Backoff } from './backoff.ts';
export { ChunkLoader } from './chunk-loader.ts';
export { systemClock, type Clock, type Timer } from './clock.ts';
export { copyTree, inside, type Place } from './copy-tree.ts';
export { andMore, counted, listed, shortened } from './counted.ts';
export { shellWord } from './shell-word.ts';
export { withinCpuTime } from './cpu-time.ts';
export {
  OrderedSteps,
  replacingFile,
  runSteps,
  runStepsLater,
  syncing,
  syncingFile,
  syncableDirectory,
  type DiskSteps,
  type Syncable,
} from './ordered-steps.ts';
export { GIT_IGNORE, makeDataFolder } from './data-folder.ts';
export { makeDurableDirectory } from './durable-directory.ts';
export { isoDurationMs, milliseconds } from './duration.ts';
export { asError, messageOf } from './errors.ts';
export { EventLoopDelay, eventLoopTimes } from './event-loop-delay.ts';
export { every } from './every.ts';
export { diskFileSystem } from './disk-file-system.ts';
export { readUnsized, streamOfFile } from './file-stream.ts';
export {
  FileError,
  isFileError,
  isLostWrite,
  readFileIfThere,
  type DirectoryLock,
  type File,
  type FileInfo,
  type FileSystem,
} from './file-system.ts';
export {
  atOnce,
  awaiting,
  awaitInSlices,
  forEachInSlices,
  inSlices,
  mapInSlices,
  mapping,
  pauseIfDue,
  resultInSlices,
  type WaitingWork,
  type Work,
} from './in-slices.ts';
export { isInside } from './is-inside.ts';
export { countBefore } from './count-before.ts';
export { bootId, bootTimeMs } from './boot.ts';
export { holdProcess } from './hold-process.ts';
export { Histogram } from './histogram.ts';
export { KeptPorts } from './kept-ports.ts';
export { listen, probePort, type Listening } from './listen.ts';
export { withoutAudit, type AuditDetails, type AuditEvent, type AuditLog } from './audit-log.ts';
export { LOG_LEVELS, LogLevels, ROOT_LOGGER, type LoggerLevel } from './log-levels.ts';
export { RecordingLogger, silentLogger, type LogFields, type Logger, type LogLevel } from './logger.ts';
export { FileSystemFigures, measuredFileSystem } from './measured-file-system.ts';
export { MemoryFileSystem, type FaultHook, type FileOperation } from './memory-file-system.ts';
export { laterTurn, nextTurn } from './next-turn.ts';
export { nextTick } from './node-globals.ts';
export { occurrences } from './occurrences.ts';
export { PausableClock } from './pausable-clock.ts';
export {
  appendToNamedFile,
  clearNamedFile,
  ForeignFileError,
  prepareNamedFile,
  PrivateFolder,
  SharedFolder,
  writeNamedFile,
} from './own-files/index.ts';
export { isLink, linkIn, Repository } from './repository.ts';
export { HIDDEN, Secret } from './secret.ts';
export { NEAR_FILE_LIMIT } from './descriptor-reserve.ts';
export { diskTraffic, openFileLimit, processStatus } from './process-status.ts';
export { systemProcesses, type Processes, type RunningProcess } from './processes.ts';
export { Progress } from './progress.ts';
export { Queue } from './queue.ts';
export { SimulatedClock } from './simulated-clock.ts';
export { randomUuid, SeededRandom, systemRandom, ZERO_UUID, type Random } from './random.ts';
export { Rate, type QuotaWindows } from './rate.ts';
export { similarNames } from './similar-names.ts';
export { Sequence } from './sequence.ts';
export { sleep, within } from './sleep.ts';
export { Slots } from './slots.ts';
export { SpareFiles } from './spare-files.ts';
export { systemMemoryBytes } from './system-memory.ts';
export { decodeLeniently, decodeTextFile, encodingOf, NOT_TEXT, withoutByteOrderMark } from './text-file.ts';
export { TokenBucket } from './token-bucket.ts';
export { isoTime, localDate, parseTime, timeOfDay } from './time-text.ts';
export { isSubnet, parseSubnet } from './subnet.ts';
export { TurnLimit } from './turn-limit.ts';
export { printable, printableLines } from './printable.ts';
export { isBun } from './runtime.ts';
export { DETAIL_MARK, startInBackground, type ReadySignal } from './background.ts';
export { olderPartOf } from './log-file.ts';
export { folderId, realPath } from './path-identity.ts';
export { instantText, isInstant } from './instant.ts';
export type { Terminal } from './terminal.ts';
export { isReadable, isText } from './text-bytes.ts';
export { aligned, type Row } from './table.ts';
