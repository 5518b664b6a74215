/* eslint-disable no-restricted-imports -- the user asks for this patch of the loader by preloading it (ADR 0100) */
// Node has no event for a loaded module. BullMQ is CommonJS, so `Module.prototype.load` sees each of its files, whether
// the program has required or imported it.
import { existsSync } from 'node:fs';
import Module from 'node:module';
import { join } from 'node:path';
import { processState } from '../process-state.js';

/** Matches a file in a package's build folder. A loader such as tsx can load BullMQ's `dist/esm` as CommonJS too. */
const BUILD_FOLDER = /^.*[\\/]dist[\\/](cjs|esm)(?=[\\/])/;
/**
 * Every queue, worker, flow and sandbox of BullMQ loads one of these files, even after a deep import. They also find a
 * copy that is installed under another name.
 */
const CORE_FILE = /[\\/]classes[\\/](queue-base|flow-producer|child-processor)\.js$/;

/**
 * Calls `onLoaded` with the main file of each copy of BullMQ, before the `require` or `import` that loads it returns.
 * That `require` or `import` throws if the copy is older than version 6.
 */
export function onBullmqLoaded(onLoaded: (indexFile: string) => void): void {
  const loading = new Set<string>();
  const found = new Set<string>();
  const reported = new Set<string>();

  function inspect(file: string, folder: string): void {
    if (!CORE_FILE.test(file) || found.has(folder) || !isBullmq(folder)) return;
    processState().hasSeenBullmq = true;
    checkVersion(folder);
    found.add(folder);
  }

  function report(folder: string): void {
    if (!found.has(folder) || reported.has(folder)) return;
    onLoaded(join(folder, 'index.js'));
    reported.add(folder);
  }

  const prototype = Module.prototype as unknown as { load: (this: Module, file: string) => unknown };
  const { load } = prototype;
  prototype.load = function (file) {
    const folder = BUILD_FOLDER.exec(file)?.[0];
    if (folder === undefined) return load.call(this, file);
    inspect(file, folder);
    if (loading.has(folder)) return load.call(this, file);
    // Only after its outermost file has loaded are all classes of a copy complete.
    loading.add(folder);
    try {
      const result = load.call(this, file);
      report(folder);
      return result;
    } finally {
      loading.delete(folder);
    }
  };

  // An earlier preload may have loaded BullMQ already.
  for (const file of Object.keys(Module.createRequire(process.execPath).cache)) {
    const folder = BUILD_FOLDER.exec(file)?.[0];
    if (folder === undefined) continue;
    inspect(file, folder);
    report(folder);
  }
}

/** Another package may have a file with the name of a core file. */
function isBullmq(folder: string): boolean {
  return ['queue-base.js', 'queue-getters.js'].every((name) => existsSync(join(folder, 'classes', name)));
}

function checkVersion(folder: string): void {
  if (existsSync(join(folder, 'utils/create-backend.js'))) return;
  const error = new Error(
    `The copy of BullMQ in ${join(folder, '../..')} is older than version 6, and would stay on Redis. ` +
      'Add "overrides": { "bullmq": "^6" } to the application\'s package.json, and run npm install. ' +
      'If that file lists bullmq itself, give it the same range there.',
  );
  throw Object.assign(error, { code: 'SYNOD_UNSUPPORTED' });
}
