// The program behind `synod cluster inspect`. It is built beside the coordinator, because the command line has neither
// the storage engine nor the log's format. It prints JSON, which the command line formats.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineOptions, option } from '@synod/config';
import { createLogger, reportFailure } from '@synod/observability';
import { inspectLog } from './inspect-log.js';

const NAME = 'inspect-log';

const OPTIONS = defineOptions({
  name: NAME,
  summary: 'Prints entries of a stopped coordinator’s log as JSON, with secrets masked.',
  options: {
    data: option.string({ summary: 'Data directory', valueName: 'dir', default: '.synod-coordinator' }),
    slot: option.integer({
      summary: 'Slot to show in full; default: an overview of the latest entries',
      unit: 'slot',
      min: 1,
      max: Number.MAX_SAFE_INTEGER,
    }),
  },
});

async function main(): Promise<void> {
  const { data, slot } = OPTIONS.parse(process.argv.slice(2), {});
  const scratch = mkdtempSync(join(tmpdir(), 'synod-inspect-'));
  // The copy of the log holds secrets, so it is also removed after Ctrl-C.
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));
  process.stdout.write(`${JSON.stringify(await inspectLog(data, slot, scratch), undefined, 2)}\n`);
}

main().catch((error: unknown) => {
  process.exitCode = reportFailure(NAME, error, createLogger({ name: NAME }));
});
