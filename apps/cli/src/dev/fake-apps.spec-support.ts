import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * A stand-in for the real apps. It prints the ready line, and appends its id to the file `stopped` on SIGTERM. If the
 * file `<id>.does` contains `fail`, it exits with an error at startup. If that file contains `ignore`, it ignores
 * SIGTERM. If it contains `load`, it is ready only once the file `<id>.loaded` exists.
 * On SIGUSR2, it exits like a coordinator that has lost its log.
 */
const PROGRAM = `
const fs = require('node:fs'), path = require('node:path');
const id = process.argv[process.argv.indexOf('--id') + 1];
const root = path.dirname(__dirname);
const does = fs.existsSync(path.join(root, id + '.does')) ? fs.readFileSync(path.join(root, id + '.does'), 'utf8') : '';
fs.appendFileSync(path.join(root, 'started'), id + ' ' + process.argv.slice(2).join(' ') + '\\n');
if (does === 'fail') {
  process.stderr.write(id + ': the disk is full; make room\\n');
  process.exit(1);
}
process.on('SIGTERM', () => {
  if (does === 'ignore') return;
  fs.appendFileSync(path.join(root, 'stopped'), id + '\\n');
  process.exit(0);
});
process.on('SIGUSR2', () => process.exit(3));
process.on('disconnect', () => process.exit(1));
const ready = () => process.stdout.write(JSON.stringify({ ready: true, id }) + '\\n');
const readyOnceLoaded = () => (fs.existsSync(path.join(root, id + '.loaded')) ? ready() : setTimeout(readyOnceLoaded, 10));
if (does === 'load') readyOnceLoaded();
else ready();
setInterval(() => undefined, 1000);
`;

export class FakeApps {
  constructor(readonly directory: string) {
    for (const app of ['coordinator', 'registry', 'worker-agent']) {
      mkdirSync(join(directory, app), { recursive: true });
      writeFileSync(join(directory, app, 'main.cjs'), PROGRAM);
    }
  }

  let(id: string, does: 'fail' | 'ignore' | 'load'): void {
    writeFileSync(join(this.directory, `${id}.does`), does);
  }

  finishLoading(id: string): void {
    writeFileSync(join(this.directory, `${id}.loaded`), '');
  }

  /**
   * Reads a file that all fake apps append to. `stopped` has their ids in stop order, and `started` has their ids and
   * arguments.
   */
  lines(file: 'started' | 'stopped'): string[] {
    try {
      return readFileSync(join(this.directory, file), 'utf8').trimEnd().split('\n');
    } catch {
      return [];
    }
  }
}
