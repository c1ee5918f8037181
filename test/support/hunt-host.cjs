/** Runs the command in the first argument once for each message, and answers with its exit code and its output. */
const [node, , command] = process.argv;
const EXIT = Symbol('exit');
const inherited = process.env;
const { main } = require(require('node:path').join(command, '../../chunks/command.cjs'));
let output = '';

for (const stream of [process.stdout, process.stderr])
  stream.write = (text, written) => {
    output += text;
    written?.();
    return true;
  };

process.on('disconnect', process.exit.bind(process, 0));
process.exit = (code) => {
  process.send([code, output]);
  throw EXIT;
};
process.on('unhandledRejection', (reason) => {
  if (reason !== EXIT) throw reason;
});

process.on('message', ({ args, env }) => {
  output = '';
  process.argv = [node, command, ...args];
  process.env = { ...inherited, ...env };
  void main();
});
