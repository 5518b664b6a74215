import type { JobSpec } from '@synod/jobs';
import { protoNameOf, type Violations } from '../validation/violations.js';

// The combinations of a job's options that are refused. They are data, so that `npm run codegen` can copy them into
// Python's test client (ADR 0093).

/** Compares the value at a path of the spec with a constant, where null means unset, or with another option. */
type Condition =
  | readonly [path: string, test: 'is' | 'isNot', constant: string | number | null]
  | readonly [path: string, test: 'isBelow' | 'isAtMost', other: keyof JobSpec];

/** Refuses a spec that sets `option` (to `value`, if that is given) and meets all conditions in `when`. */
interface OptionRule {
  readonly option: keyof JobSpec;
  readonly value?: string;
  readonly when?: readonly Condition[];
  /** The field that the violation names. Defaults to the option. */
  readonly field?: string;
  readonly problem: string;
}

const AT_MOST_ONCE: Condition = ['mode', 'is', 'atMostOnce'];
const RUNS_AGAIN = 'asks to run the job again, which mode AT_MOST_ONCE forbids';
const NOT_FOR_WORKFLOWS = 'is not for a workflow as a whole: give it to its steps';
const HAS_NO_MAILBOX = 'is only for a single handler job, because no other job receives messages: remove it';
const NOT_FOR_WAITS = 'is not for a wait step, which runs on no worker: remove it';

function refuseAll(options: readonly (keyof JobSpec)[], problem: string): OptionRule[] {
  return options.map((option) => ({ option, problem }));
}

function requirePlacementKey(value: string, policy: string): OptionRule {
  const problem = `is needed for ${policy}: give the key by which jobs stay together`;
  return { option: 'placement', value, when: [['placementKey', 'is', null]], field: 'placementKey', problem };
}

function refuseCleanUp(kind: string, problem: string): OptionRule {
  return { option: 'cleanUpTimeoutMs', when: [['task.kind', 'is', kind]], problem };
}

function refuseShortMaxDelay(policy: string): OptionRule {
  return {
    option: 'maxDelayMs',
    when: [
      ['onDuplicate', 'is', policy],
      ['maxDelayMs', 'isBelow', 'delayMs'],
    ],
    problem: 'is shorter than the delay: raise it, or shorten the delay',
  };
}

function refuseConsumer(condition: Condition, problem: string): OptionRule {
  return { option: 'consumer', when: [condition], problem };
}

const ATTEMPT_OPTIONS = [
  'retry',
  'poll',
  'array',
  'broadcast',
  'resources',
  'constraints',
  'limitKey',
  'limitKeyFrom',
] as const;
const EXPIRY_OPTIONS = ['expiresAtMs', 'scheduleToStartTimeoutMs'] as const;

/** The rules for every job, and the further rules for each role that a job can have. */
export const OPTION_RULES = {
  job: [
    { option: 'delayMs', when: [['runAtMs', 'isNot', null]], problem: 'is given together with run_at_ms: keep one' },
    {
      option: 'expiresAtMs',
      when: [['expiresAtMs', 'isAtMost', 'runAtMs']],
      problem: 'is not after run_at_ms, so the job could never start',
    },
    {
      option: 'retry',
      when: [AT_MOST_ONCE, ['retry.maxAttempts', 'isNot', 1]],
      problem: `${RUNS_AGAIN}: keep one of the two`,
    },
    {
      option: 'mode',
      value: 'atMostOnce',
      when: [['task.maxSnoozes', 'isNot', null]],
      field: 'http.maxSnoozes',
      problem: 'asks to send the request again, which mode AT_MOST_ONCE forbids: keep one of the two',
    },
    requirePlacementKey('consistentHash', 'CONSISTENT_HASH'),
    requirePlacementKey('boundedHash', 'BOUNDED_HASH'),
    {
      option: 'onDuplicate',
      when: [['uniqueKey', 'is', null]],
      problem: 'needs a unique key, which says what counts as a duplicate',
    },
    {
      option: 'maxDelayMs',
      when: [
        ['onDuplicate', 'isNot', 'replace'],
        ['onDuplicate', 'isNot', 'cancel'],
      ],
      problem: 'limits a debounce: give a unique key, and the duplicate policy replace or cancel',
    },
    refuseShortMaxDelay('replace'),
    refuseShortMaxDelay('cancel'),
    { option: 'uniqueForMs', when: [['uniqueKey', 'is', null]], problem: 'needs a unique key, which it reserves' },
    {
      option: 'uniqueForMs',
      when: [['onDuplicate', 'is', 'allow']],
      problem: 'reserves the key, which the duplicate policy allow leaves free: keep one of the two',
    },
    refuseConsumer(
      ['onDuplicate', 'is', 'allow'],
      'must hold its key, which the duplicate policy allow leaves free: keep one of the two',
    ),
    {
      option: 'uniqueForMs',
      when: [['onDuplicate', 'is', 'cancel']],
      problem:
        'reserves the key for one job, which the duplicate policy cancel gives to the newest: keep one of the two',
    },
    refuseConsumer(
      ['onDuplicate', 'is', 'cancel'],
      'must handle all messages for its key, which the duplicate policy cancel could leave unread: keep one of the two',
    ),
    refuseConsumer(['uniqueKey', 'is', null], 'needs a unique key, to which its messages are sent'),
    refuseConsumer(
      ['uniqueForMs', 'isNot', null],
      'starts further jobs for its key, which unique_for_ms forbids: keep one of the two',
    ),
    refuseConsumer(['task.kind', 'isNot', 'handler'], HAS_NO_MAILBOX),
    refuseConsumer(['array', 'isNot', null], HAS_NO_MAILBOX),
    refuseConsumer(['broadcast', 'isNot', null], HAS_NO_MAILBOX),
    refuseConsumer(AT_MOST_ONCE, 'waits for messages, which mode AT_MOST_ONCE forbids: keep one of the two'),
    {
      option: 'poll',
      when: [['task.kind', 'is', 'handler']],
      problem: 'is only for commands and requests: let the handler call context.snooze',
    },
    refuseCleanUp('workflow', 'is not for a workflow as a whole: give it to the steps that run handlers'),
    refuseCleanUp(
      'exec',
      'is only for handlers with durable steps: a command cleans up in its grace period after SIGTERM',
    ),
    refuseCleanUp('http', 'is only for handlers with durable steps: remove it'),
    refuseCleanUp('wait', 'is only for handlers with durable steps: remove it'),
    {
      option: 'cleanUpTimeoutMs',
      when: [AT_MOST_ONCE, ['task.kind', 'is', 'handler']],
      problem: `${RUNS_AGAIN}: keep one of the two`,
    },
  ],
  workflow: [
    ...refuseAll([...ATTEMPT_OPTIONS, ...EXPIRY_OPTIONS], NOT_FOR_WORKFLOWS),
    { option: 'mode', when: [['mode', 'isNot', 'oneLiveHolder']], problem: NOT_FOR_WORKFLOWS },
    { option: 'placement', when: [['placement', 'isNot', 'leastLoaded']], problem: NOT_FOR_WORKFLOWS },
  ],
  wait: [
    { option: 'startToCloseTimeoutMs', problem: 'is not for a wait step: write wait: {timeout: 3d}' },
    ...refuseAll([...ATTEMPT_OPTIONS, 'delayMs', 'runAtMs', ...EXPIRY_OPTIONS], NOT_FOR_WAITS),
    { option: 'mode', when: [['mode', 'isNot', 'oneLiveHolder']], problem: NOT_FOR_WAITS },
  ],
  step: [{ option: 'uniqueKey', problem: 'is not for a step: give it to the workflow as a whole' }],
  notStep: [
    {
      option: 'keep',
      when: [
        ['keep.freesKey', 'isNot', null],
        ['uniqueForMs', 'is', null],
      ],
      field: 'keep.freesKey',
      problem: 'frees a reserved key: give unique_for_ms too, or remove it',
    },
  ],
  onFailure: [
    {
      option: 'uniqueKey',
      problem: 'is not for a job that follows a failure, because each failure gets its own job: remove it',
    },
  ],
  // These apply to the job of a schedule, and to the corrected spec of one of its runs.
  scheduled: [
    { option: 'uniqueKey', problem: 'is not for the job of a schedule: set the overlap policy to bufferOne instead' },
    { option: 'runAtMs', problem: 'would be in the past at each firing but one: leave it out' },
  ],
} satisfies Record<string, readonly OptionRule[]>;

/** Adds a violation for each rule of the role that refuses the spec. */
export function checkOptions(
  role: keyof typeof OPTION_RULES,
  spec: JobSpec,
  prefix: string,
  violations: Violations,
): void {
  const rules: readonly OptionRule[] = OPTION_RULES[role];
  for (const rule of rules) {
    const given = spec[rule.option];
    if (!given || (rule.value !== undefined && given !== rule.value)) continue;
    const { option, when = [], field = option, problem } = rule;
    if (when.every((condition) => holds(condition, spec))) violations.add(prefix, protoNameOf(field), problem);
  }
}

function holds([path, test, operand]: Condition, spec: JobSpec): boolean {
  let value: unknown = spec;
  for (const name of path.split('.')) value = (value as Record<string, unknown> | null)?.[name] || null;
  switch (test) {
    case 'is':
      return value === operand;
    case 'isNot':
      return value !== operand;
    case 'isBelow':
      return Number(value) < Number(spec[operand] ?? 0);
    case 'isAtMost':
      return Number(value) <= Number(spec[operand] ?? 0);
  }
}
