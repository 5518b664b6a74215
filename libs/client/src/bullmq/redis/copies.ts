/* eslint-disable no-restricted-imports, no-restricted-syntax -- only the module cache shows the other copies (ADR 0100) */
// A framework that pins BullMQ brings a copy of its own. That copy is never redirected unasked, because its Redis may
// hold jobs.
import Module from 'node:module';
import { join } from 'node:path';
import { warn } from '../errors.js';

/** Node has no event for a loaded module, and frameworks load theirs late. */
const CHECK_INTERVAL_MS = 2_000;
/** A file that every version of BullMQ since 2 loads. It finds a copy that is installed under another name too. */
const MARKER_FILE = join('/dist/cjs/classes/flow-producer.js');
const BACKENDS_FILE = join('/dist/cjs/utils/create-backend.js');
/** The symbol is global, because a process may load this package both as an ES module and as CommonJS. */
const REDIRECTED = Symbol.for('synod.bullmq.redirected');

interface Copy {
  readonly FlowProducer?: object;
}

let isWatching = false;

/** Records that a copy uses Synod, and from now on warns of each loaded copy that doesn't. */
export function markRedirected({ FlowProducer = {} }: Copy): void {
  Object.defineProperty(FlowProducer, REDIRECTED, { value: true });
  if (isWatching) return;
  isWatching = true;
  // The first check waits, because the program's next statement may redirect another copy.
  setTimeout(warnOfOtherCopies, 0).unref();
  setInterval(warnOfOtherCopies, CHECK_INTERVAL_MS).unref();
  process.once('beforeExit', warnOfOtherCopies);
}

function warnOfOtherCopies(): void {
  // This is the object behind `require.cache`, which bundlers would replace with their own.
  const cache = (Reflect.get(Module, '_cache') ?? {}) as NodeJS.Dict<NodeJS.Module>;
  for (const file of Object.keys(cache).filter((name) => name.endsWith(MARKER_FILE))) {
    const { FlowProducer } = (cache[file]?.exports ?? {}) as Copy;
    if (!FlowProducer || REDIRECTED in FlowProducer) continue;
    const folder = file.slice(0, -MARKER_FILE.length);
    const firstStep = cache[folder + BACKENDS_FILE] ? 'drain its queues there' : 'upgrade it to BullMQ 6';
    warn(
      `Another copy of BullMQ is loaded from ${folder}, and stays on Redis. ` +
        `To move it, ${firstStep}, load it from that folder as bullmq, and call useSynod({ bullmq }).`,
    );
  }
}
