// For `node --require`: paths below the folder in IGNORING_CASE match in any case, as on the usual disks of macOS and Windows.
const fs = require('node:fs');

const root = process.env.IGNORING_CASE;
const { existsSync, readdirSync } = fs;

function entryOf(folder, name) {
  const names = existsSync(`${folder}/.`) ? readdirSync(folder) : [];
  return `${folder}/${names.find((each) => each.toLowerCase() === name.toLowerCase()) ?? name}`;
}

const stored = (path) =>
  typeof path === 'string' && path.startsWith(`${root}/`)
    ? path
        .slice(root.length + 1)
        .split('/')
        .reduce(entryOf, root)
    : path;

for (const api of [fs, fs.promises])
  for (const [name, call] of Object.entries(api))
    if (typeof call === 'function' && /^[a-z]/.test(name))
      api[name] = Object.assign((...args) => call(...args.map(stored)), call);
