/** Loaded into a process with `--require`. For each input on stdin, it prints the bytes of the heap after a collection. */
const { getHeapSpaceStatistics, setFlagsFromString } = require('node:v8');
const { runInNewContext } = require('node:vm');

// Compiled code grows for thousands of calls, and would hide a small leak.
for (const flag of [
  '--expose-gc',
  '--no-sparkplug',
  '--no-maglev',
  '--no-turbofan',
  '--no-flush-bytecode',
  '--no-lazy-feedback-allocation',
])
  setFlagsFromString(flag);
const collect = runInNewContext('gc');

process.stdin.on('data', (label) => {
  collect();
  collect();
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('code'));
  process.stdout.write(`heap ${label}: ${spaces.reduce((sum, space) => sum + space.space_used_size, 0)}\n`);
});
