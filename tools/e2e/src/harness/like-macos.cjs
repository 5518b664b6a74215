// Preload this module to make a Node program on Linux see a host like macOS: `process.platform` is `darwin`, and /proc
// and /sys don't exist. Other programs, such as `ps`, still see the real host.
const fs = require('node:fs');
const { createRequire, syncBuiltinESMExports } = require('node:module');

// LMDB chooses its native library by the platform, so load it first.
try {
  createRequire(process.argv[1])('lmdb');
} catch {
  // This program doesn't use LMDB.
}
Object.defineProperty(process, 'platform', { value: 'darwin' });

for (const functions of [fs, fs.promises]) {
  for (const operation of ['access', 'exists', 'open', 'readdir', 'readFile', 'readlink', 'stat']) {
    const name = functions === fs ? `${operation}Sync` : operation;
    const original = functions[name];
    if (original !== undefined) functions[name] = (path, ...rest) => original(hidden(path), ...rest);
  }
}
syncBuiltinESMExports();

function hidden(path) {
  return /^\/(proc|sys)(\/|$)/.test(String(path)) ? `/nonexistent${path}` : path;
}
