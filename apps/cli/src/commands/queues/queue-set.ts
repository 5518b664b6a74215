import type { PlacementPolicy, Queue, QueueSettings, RateLimit } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { anyDelay, InvalidValue } from '@synod/job-file';
import { ENUM_NAMES, KEEP_JOBS_MAX, MAX_UNFINISHED_MAX, PRIORITY_MAX, QUEUE_WEIGHT_MAX } from '@synod/wire';
import { Option } from 'commander';
import { checked, flagParser, withExamples } from '../../flags/flags.js';
import { rateFlag } from '../../flags/time-flags.js';
import { lostAfter } from '../../job-options/job-options.js';
import type { CliSession } from '../../session/session.js';
import { keyOption, type KeyFlags } from './key-flag.js';
import { checkKeyFlags, setKey } from './key-settings.js';
import {
  addLimitFlags,
  changedLimits,
  checkedOrNone,
  requireSetting,
  unlessNone,
  type LimitFlags,
} from './limit-flags.js';

interface SetFlags extends LimitFlags {
  readonly placement?: PlacementPolicy | 'none';
  readonly lostAfter?: number;
  readonly weight?: number | 'none';
  readonly fair?: boolean;
  readonly defaultRate?: RateLimit | 'none';
  readonly maxUnfinished?: number | 'none';
  readonly maxPriority?: number | 'none';
  readonly keepSucceeded?: number | 'none';
  readonly keepFailed?: number | 'none';
  readonly keepSucceededJobs?: number | 'none';
  readonly keepFailedJobs?: number | 'none';
}

export function addQueueSet(queue: UsageCommand, session: CliSession): void {
  const command = queue
    .command('set')
    .summary('set limits and defaults of a queue, or the limits of one limit key')
    .description(
      'Changes the given settings and leaves the others unchanged. Running jobs continue, even if they exceed a ' +
        'new, lower limit.',
    )
    .argument('<queue>', 'name of the queue')
    .addOption(
      keyOption('set --max-running and --rate for only this limit key; the queue needs --max-running-per-key'),
    );
  addLimitFlags(command);
  command
    .option(
      '--default-rate <rate>',
      'like --rate, and applies only while that is unset; none removes it',
      rateFlag('--default-rate'),
    )
    .option(
      '--weight <weight>',
      'claim on shared workers relative to other queues: 1 to 1000; none removes it',
      integerOrNone('--weight', 1, QUEUE_WEIGHT_MAX),
    )
    .option('--fair', "let the queue's limit keys take turns")
    .option('--no-fair', 'start jobs by priority and age, whatever their limit keys')
    .option(
      '--max-unfinished <count>',
      'refuse new jobs while this many are unfinished; 0 or none means no limit',
      integerOrNone('--max-unfinished', 0, MAX_UNFINISHED_MAX),
    )
    .option(
      '--max-priority <priority>',
      'highest priority that counts against other queues and keys; none removes it',
      integerOrNone('--max-priority', -PRIORITY_MAX, PRIORITY_MAX),
    )
    .option(
      '--keep-succeeded <duration>',
      'how long jobs are kept after they have succeeded: 0 to 366d; none removes it',
      checkedOrNone('--keep-succeeded', anyDelay),
    )
    .option(
      '--keep-failed <duration>',
      'how long failed, expired and cancelled jobs are kept: 0 to 366d; none removes it',
      checkedOrNone('--keep-failed', anyDelay),
    )
    .option(
      '--keep-succeeded-jobs <count>',
      'how many succeeded jobs are kept, of those that end from now on; none removes it',
      integerOrNone('--keep-succeeded-jobs', 0, KEEP_JOBS_MAX),
    )
    .option(
      '--keep-failed-jobs <count>',
      'how many failed jobs are kept, of those that end from now on; none removes it',
      integerOrNone('--keep-failed-jobs', 0, KEEP_JOBS_MAX),
    )
    .option(
      '--lost-after <duration>',
      "default --lost-after for the queue's jobs: 3s to 24h",
      checked('--lost-after', lostAfter),
    )
    .addOption(
      new Option(
        '--placement <policy>',
        "default placement policy for the queue's jobs; none resets it to leastLoaded",
      ).choices([...Object.keys(ENUM_NAMES.PlacementPolicy), 'none']),
    );
  withExamples(command, [
    ['synod queue set mail --max-running 4 --rate 100/1m', 'run four jobs at a time, and start at most 100 per minute'],
    [
      'synod queue set import --max-running-per-key 2',
      'run two jobs at a time per customer; submit them with --limit-key CUSTOMER',
    ],
    ['synod queue set import --key acme --max-running 10 --rate 5/1s', 'give one customer limits of its own'],
    ['synod queue set web --weight 3', 'get three times the workers of another busy queue'],
    ['synod queue set import --fair --rate-per-key 10/1s', 'serve customers in turn, with ten starts per second each'],
    ['synod queue set web --keep-succeeded 1h --keep-failed 30d', 'drop finished jobs sooner, also the existing ones'],
  ]);
  command.action(async (name: string, { key, ...flags }: SetFlags & KeyFlags) => {
    requireSetting(command, flags);
    if (key !== undefined) {
      const scope = { kind: 'queue', name } as const;
      checkKeyFlags(command, scope, flags);
      return setKey(session, scope, key, flags);
    }
    const { settings, revision: ifRevision } = await current(session, name);
    const revision = await session.client.queues.set(name, changed(settings, flags), { ifRevision });
    await session.show({ queue: name, revision }, () => `queue ${name} is at revision ${revision}\n`);
  });
}

/** Returns a queue's current settings and revision. An unknown queue has no settings and revision 0. */
async function current(session: CliSession, name: string): Promise<Pick<Queue, 'settings' | 'revision'>> {
  const all = await session.client.queues.list();
  return all.find(({ queue }) => queue === name) ?? { settings: {}, revision: 0 };
}

function changed(settings: QueueSettings, flags: SetFlags): QueueSettings {
  const { placement, lostAfter: lostAfterMs } = flags;
  const { weight, fair, maxUnfinished, maxPriority, keepSucceeded, keepFailed } = flags;
  const { keepSucceededJobs, keepFailedJobs, defaultRate } = flags;
  return {
    ...settings,
    ...changedLimits(flags),
    // When the placement policy changes, clear the old policy's options. The cluster would reject options that don't
    // belong to the new policy.
    ...(placement === undefined ? {} : { placement: unlessNone(placement), placementOptions: undefined }),
    ...(lostAfterMs === undefined ? {} : { lostAfterMs }),
    ...(weight === undefined ? {} : { weight: unlessNone(weight) }),
    ...(fair === undefined ? {} : { fair }),
    ...(defaultRate === undefined ? {} : { defaultRate: unlessNone(defaultRate) }),
    ...(maxUnfinished === undefined ? {} : { maxUnfinished: unlessNone(maxUnfinished) ?? 0 }),
    ...(maxPriority === undefined ? {} : { maxPriority: unlessNone(maxPriority) }),
    ...(keepSucceeded === undefined ? {} : { keepSucceededMs: unlessNone(keepSucceeded) }),
    ...(keepFailed === undefined ? {} : { keepFailedMs: unlessNone(keepFailed) }),
    ...(keepSucceededJobs === undefined ? {} : { keepSucceededJobs: unlessNone(keepSucceededJobs) }),
    ...(keepFailedJobs === undefined ? {} : { keepFailedJobs: unlessNone(keepFailedJobs) }),
  };
}

function integerOrNone(flag: string, min: number, max: number): (text: string) => number | 'none' {
  return flagParser(flag, (text) => {
    if (text === 'none') return text;
    const value = Number(text);
    if (/^-?\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidValue(`an integer from ${min} to ${max}, or none`);
  });
}
