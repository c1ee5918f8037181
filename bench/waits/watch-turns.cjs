// Preloaded into a broker, or run alone as a probe of the machine's own pauses. On SIGUSR2 it writes the longest gap between two
// timers of 1 ms since the last signal, and the longest synchronous file call, to the file in the variable TURNS_FILE.
const fs = require('node:fs');

const write = fs.writeFileSync;
let longest = { turnMs: 0, callMs: 0, call: 'none' };
let lastMs = performance.now();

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
  const nowMs = performance.now();
  longest.turnMs = Math.max(longest.turnMs, nowMs - lastMs);
  lastMs = nowMs;
}, 1);
if (require.main !== module) timer.unref();

process.on('SIGUSR2', () => {
  write(process.env.TURNS_FILE, JSON.stringify(longest));
  longest = { turnMs: 0, callMs: 0, call: 'none' };
});
write(process.env.TURNS_FILE, '');
