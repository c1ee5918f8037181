/** On Windows, `npm` and `mvn` are batch files, which Node neither finds nor runs without a shell and its quoting. */
export { spawn } from 'cross-spawn';
