// The package's command `synod-move`.
import { parseArgs } from 'node:util';
import type { MoveJobsOptions } from '../../bullmq-move.js';
import { checkRedisUrl } from './redis-url.js';
import { summaryOf } from './summary.js';

const STATUS = { moved: 0, failed: 1, usage: 2, stayed: 3 };

const USAGE = `Usage: synod-move --from URL [OPTIONS] QUEUE...
       synod-move --to URL [OPTIONS] QUEUE...

Moves the waiting jobs of BullMQ's queues from Redis to Synod, or back. Stop the source's workers first.
Without a queue, it lists the source's queues. If it is interrupted, run it again.

  --from URL        the Redis to take the jobs from, such as redis://:password@host:6379/2 or rediss://host
  --to URL          the Redis to put the jobs into
  --prefix PREFIX   the prefix of the queues in BullMQ (default: bull)
  --dry-run         change nothing, and say what would move
  --include-paused  also move paused jobs, and pause their queue at the destination

Give it the application's variables: SYNOD_ADDRESS, SYNOD_TOKEN, SYNOD_BULLMQ_PREFIX, SYNOD_BULLMQ_SHARED_QUEUES
and SYNOD_BULLMQ_LIMIT_KEY.

Exit status: 0 if everything has moved, 3 if something has stayed, 1 for a refusal or a failure, 2 for wrong usage.
`;

const UNFINISHED = `The move is unfinished, and some jobs may be on both sides. None is lost.
Run the command again before you start a worker at the source, or those jobs may run twice.
`;

const FLAGS = {
  from: { type: 'string' },
  to: { type: 'string' },
  prefix: { type: 'string' },
  'dry-run': { type: 'boolean' },
  'include-paused': { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

/** Returns undefined for `--help`. No error repeats an argument, which may be a URL with a password. */
function parse(args: string[]): MoveJobsOptions | undefined {
  const { values, positionals: queues } = parseArgs({ args, options: FLAGS, allowPositionals: true });
  if (values.help) return undefined;
  const { from, to, prefix } = values;
  if ((from === undefined) === (to === undefined)) throw new Error('Give either --from or --to.');
  checkRedisUrl(from ?? to ?? '');
  if (queues.some((name) => name === '' || name.includes(':'))) {
    throw new Error("A queue's name can't be empty or have a colon. Give its prefix with --prefix.");
  }
  if (prefix === '') throw new Error("The prefix can't be empty.");
  return { from, to, queues, prefix, dryRun: values['dry-run'], includePaused: values['include-paused'] };
}

function printError(error: unknown): void {
  const message = error instanceof Error ? error.message : String(error);
  process.stderr.write(`synod-move: ${message.replace(/:\/\/\S*@/g, '://***@')}\n`);
}

/** Loads the mover, and with it BullMQ. A client that is installed in a folder of its own may have none. */
async function loadMover() {
  try {
    // eslint-disable-next-line no-restricted-syntax -- this loads a module, and neither watches nor patches the runtime
    return await import('../../bullmq-move.js');
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw cause;
    throw new Error('BullMQ is missing. Run "npm install bullmq@6 ioredis" where you installed @synod/client.', {
      cause,
    });
  }
}

async function run(args: string[]): Promise<number> {
  let options: MoveJobsOptions | undefined;
  try {
    options = parse(args);
  } catch (error) {
    printError(error);
    process.stderr.write('See synod-move --help.\n');
    return STATUS.usage;
  }
  if (!options) {
    process.stdout.write(USAGE);
    return STATUS.moved;
  }
  const { dryRun = false, queues = [] } = options;
  let hasStarted = false;
  try {
    const { moveJobs } = await loadMover();
    const results = await moveJobs({
      ...options,
      onProgress: ({ queue, moved, stayed, total }) => {
        hasStarted = !dryRun;
        process.stderr.write(`${queue}: ${moved + stayed} of ${Math.max(total, moved + stayed)}\n`);
      },
    });
    process.stdout.write(`${results.flatMap((result) => summaryOf(result, dryRun)).join('\n')}\n`);
    return results.some(({ stayed }) => stayed.length > 0) ? STATUS.stayed : STATUS.moved;
  } catch (error) {
    printError(error);
    if (hasStarted) process.stderr.write(UNFINISHED);
    const hasListedQueues = queues.length === 0 && (error as { code?: unknown }).code === 'SYNOD_MOVE_REFUSED';
    return hasListedQueues ? STATUS.usage : STATUS.failed;
  }
}

void run(process.argv.slice(2)).then((status) => {
  // The module with the key function may have opened connections, which would keep the process alive.
  process.stderr.write('', () => process.stdout.write('', () => process.exit(status)));
});
