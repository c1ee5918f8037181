// The first process of a container gets only the signals that it handles, and the broker needs time to load its own handler.
const { process } = globalThis;
process.on('SIGTERM', () => {
  if (process.listenerCount('SIGTERM') === 1) process.exit(143);
});
