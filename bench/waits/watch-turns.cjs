// Preloaded into a broker, or run alone as a probe of the machine's own pauses. It finds the longest gap between two timers of
// 1 ms, and the longest synchronous file call. SIGUSR2 writes the figures since the last signal to the file in TURNS_FILE.
const fs = require('node:fs');

const { readSync, writeFileSync } = fs;
const schedulerFile = fs.openSync('/proc/thread-self/schedstat');
const line = Buffer.alloc(100);

/** The time for which this thread was ready to run while other threads had the processors. */
const queuedMs = () => Number(line.toString('latin1', 0, readSync(schedulerFile, line, 0, 100, 0)).split(' ')[1]) / 1e6;

const none = () => ({ turnMs: 0, ownTurnMs: 0, callMs: 0, call: 'none' });
let longest = none();
let last = { ms: performance.now(), queuedMs: queuedMs() };

for (const name of Object.keys(fs).filter((each) => each.endsWith('Sync'))) {
  const call = fs[name];
  fs[name] = Object.assign((...args) => {
    const startMs = performance.now();
    try {
      return call(...args);
    } finally {
      const ms = performance.now() - startMs;
      if (ms > longest.callMs) Object.assign(longest, { callMs: ms, call: name });
    }
  }, call);
}

const timer = setInterval(() => {
  const now = { ms: performance.now(), queuedMs: queuedMs() };
  longest.turnMs = Math.max(longest.turnMs, now.ms - last.ms);
  longest.ownTurnMs = Math.max(longest.ownTurnMs, now.ms - last.ms - (now.queuedMs - last.queuedMs));
  last = now;
}, 1);
if (require.main !== module) timer.unref();
else if (process.argv[2] !== undefined) {
  // A probe of the file system's pauses: appends 2.7 MB/s, like one partition of the steady workload, and never syncs.
  const [file, batch] = [fs.openSync(process.argv[2], 'w'), Buffer.alloc(16 * 1024, 1)];
  setInterval(() => fs.writeSync(file, batch), 6);
}

process.on('SIGUSR2', () => {
  writeFileSync(process.env.TURNS_FILE, JSON.stringify(longest));
  longest = none();
  // ext4 lets this write wait for the disk, which must not count as a turn of the broker.
  last = { ms: performance.now(), queuedMs: queuedMs() };
});
writeFileSync(process.env.TURNS_FILE, '');
