import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandRefusal } from '@synod/jobs';
import { CommandRefusedError, ContractError, describeError, RequestRefusedError } from '../index.js';
import type { ContractFacts, RequestRefusal } from '../index.js';

const MEMORY = { kind: 'heap', memberId: 'c2', limitBytes: 5, usedBytes: 2 } as const;

const refusals: [CommandRefusal, string][] = [
  [{ code: 'jobUnknown', jobId: 'j' }, 'NOT_FOUND JOB_UNKNOWN'],
  [{ code: 'incarnationOutdated', newest: 9 }, 'FAILED_PRECONDITION INCARNATION_OUTDATED'],
  [{ code: 'workerClosing', workerId: 'w1' }, 'UNAVAILABLE WORKER_CLOSING'],
  [{ code: 'parentChanging', jobId: 'j2', parentId: 'j1' }, 'FAILED_PRECONDITION JOB_STATE_UNFIT'],
  [{ code: 'workerUnknown', workerId: 'w' }, 'NOT_FOUND WORKER_UNKNOWN'],
  [{ code: 'scheduleUnknown', scheduleId: 's' }, 'NOT_FOUND SCHEDULE_UNKNOWN'],
  [{ code: 'sessionEvicted' }, 'ABORTED SESSION_EVICTED'],
  [{ code: 'backlogFull', limit: 5, unfinished: 5, adding: 1 }, 'RESOURCE_EXHAUSTED TOO_MANY_JOBS'],
  [{ code: 'backlogOverBudget', budgetBytes: 5, usedBytes: 1, addingBytes: 5 }, 'RESOURCE_EXHAUSTED TOO_MANY_JOBS'],
  [
    { code: 'backlogOverBudget', budgetBytes: 5, usedBytes: 0, addingBytes: 6 },
    'FAILED_PRECONDITION BACKLOG_BUDGET_TOO_SMALL',
  ],
  [{ code: 'memoryFull', ...MEMORY, definitionBytes: 1, addingBytes: 4 }, 'RESOURCE_EXHAUSTED TOO_MANY_JOBS'],
  [
    { code: 'memoryFull', ...MEMORY, definitionBytes: 1, addingBytes: 5 },
    'FAILED_PRECONDITION BACKLOG_BUDGET_TOO_SMALL',
  ],
  [{ code: 'definitionsFull', ...MEMORY, addingBytes: 4 }, 'FAILED_PRECONDITION DEFINITIONS_TOO_LARGE'],
  [{ code: 'tooManyJobs', limit: 5 }, 'RESOURCE_EXHAUSTED TOO_MANY_JOBS'],
  [{ code: 'idempotencyKeyReused', idempotencyKey: 'k' }, 'ALREADY_EXISTS IDEMPOTENCY_KEY_REUSED'],
  [{ code: 'featureLevelTooLow', needed: 2, level: 1 }, 'FAILED_PRECONDITION FEATURE_LEVEL_TOO_LOW'],
];
const requests: [RequestRefusal, string][] = [
  [{ code: 'overloaded', retryAfterMs: 250 }, 'RESOURCE_EXHAUSTED OVERLOADED'],
  [{ code: 'noLeader', retryAfterMs: 100 }, 'UNAVAILABLE NO_LEADER'],
  [{ code: 'noLeader', retryAfterMs: 100, unfit: { c1: 'diskFull' } }, 'UNAVAILABLE NO_LEADER'],
  [{ code: 'notLeader', leaderId: '' }, 'FAILED_PRECONDITION NOT_LEADER'],
  [{ code: 'outcomeUnknown' }, 'UNAVAILABLE OUTCOME_UNKNOWN'],
  [{ code: 'shuttingDown' }, 'UNAVAILABLE SHUTTING_DOWN'],
  [{ code: 'catchingUp' }, 'UNAVAILABLE CATCHING_UP'],
  [{ code: 'recallUnanswered', jobId: 'j1' }, 'UNAVAILABLE RECALL_UNANSWERED'],
  [{ code: 'checkpointFailing', cause: 'EIO' }, 'UNAVAILABLE CHECKPOINT_FAILING'],
  [{ code: 'diskFull' }, 'UNAVAILABLE DISK_FULL'],
  [{ code: 'deadlineExceeded' }, 'DEADLINE_EXCEEDED DEADLINE_EXCEEDED'],
  [{ code: 'jobUnknown', jobId: 'j' }, 'NOT_FOUND JOB_UNKNOWN'],
  [{ code: 'workerUnknown', workerId: 'w' }, 'NOT_FOUND WORKER_UNKNOWN'],
  [{ code: 'queueUnknown', queue: 'q' }, 'NOT_FOUND QUEUE_UNKNOWN'],
  [{ code: 'cursorOutdated', oldestCursor: 'c' }, 'OUT_OF_RANGE CURSOR_OUTDATED'],
  [{ code: 'incarnationOutdated', newest: 9 }, 'FAILED_PRECONDITION INCARNATION_OUTDATED'],
  [{ code: 'wrongCluster', clusterId: 'c' }, 'FAILED_PRECONDITION WRONG_CLUSTER'],
  [{ code: 'storageIdRefused', nodeId: 'c2' }, 'FAILED_PRECONDITION STORAGE_ID_REFUSED'],
  [{ code: 'snapshotUnavailable', aboveSlot: 7 }, 'NOT_FOUND SNAPSHOT_UNAVAILABLE'],
  [{ code: 'transferRefused', because: 'busy', targetId: 'c2', why: '' }, 'FAILED_PRECONDITION TRANSFER_REFUSED'],
  [{ code: 'transferTimedOut', targetId: 'c2' }, 'ABORTED TRANSFER_TIMED_OUT'],
];
const contracts: [ContractFacts, string | undefined][] = [
  [{ code: 'invalidRequest', violations: [{ field: 'f', description: 'd' }] }, 'INVALID_ARGUMENT INVALID_REQUEST'],
  [{ code: 'unsafeInteger', field: 'f', value: 'x' }, 'INVALID_ARGUMENT INTEGER_OUT_OF_RANGE'],
  [{ code: 'fencingTokenInvalid', value: 'x' }, 'INVALID_ARGUMENT FENCING_TOKEN_INVALID'],
  [{ code: 'cursorInvalid' }, 'INVALID_ARGUMENT CURSOR_INVALID'],
  [{ code: 'commandTooLarge', sizeBytes: 2, limitBytes: 1 }, 'INVALID_ARGUMENT REQUEST_TOO_LARGE'],
  [{ code: 'damagedMessage', part: 'body' }, 'INVALID_ARGUMENT MESSAGE_DAMAGED'],
  [{ code: 'unknownCommand', type: 't', version: 1 }, undefined],
  [{ code: 'damagedCommand' }, undefined],
  [{ code: 'unknownRecord', version: 2 }, undefined],
  [{ code: 'damagedRecord' }, undefined],
];

const named = (error: unknown) => {
  const description = describeError(error);
  return description === undefined ? undefined : `${description.status} ${description.reason}`;
};

describe('the table of errors', () => {
  it.each(refusals)('describes a refused command: %j', (refusal, expected) => {
    expect(named(new CommandRefusedError(refusal))).toBe(expected);
  });

  it.each(requests)('describes a refused request: %j', (refusal, expected) => {
    expect(named(new RequestRefusedError(refusal))).toBe(expected);
  });

  it.each(contracts)('describes contract errors, except internal ones: %j', (facts, expected) => {
    expect(named(new ContractError(facts, 'm'))).toBe(expected);
  });

  it('advises commands that there are', () => {
    const commands = readFileSync(join(__dirname, '../../../../docs/reference/cli.md'), 'utf8');
    const errors = [
      ...refusals.map(([refusal]) => new CommandRefusedError(refusal)),
      ...requests.map(([refusal]) => new RequestRefusedError(refusal)),
    ];
    const texts = errors.map((error) => describeError(error)?.message ?? '').join('\n');
    const advised = [...texts.matchAll(/[`"](synod [a-z -]+)[`"]/g)].map(([, command]) => command ?? '');
    expect(advised).toContain('synod worker list');
    for (const command of advised) expect(commands).toContain(`\n## ${command}\n`);
  });

  it('knows no other errors', () => {
    for (const error of [new Error('x'), 'x', undefined, { code: 'overloaded' }])
      expect(describeError(error)).toBeUndefined();
  });

  it('gives the facts that a client acts on', () => {
    expect(describeError(new RequestRefusedError({ code: 'overloaded', retryAfterMs: 250 }))?.retryAfterMs).toBe(250);
    expect(describeError(new RequestRefusedError({ code: 'notLeader', leaderId: 'c2' }))?.metadata).toEqual({
      leaderId: 'c2',
    });
    expect(describeError(new RequestRefusedError({ code: 'cursorOutdated', oldestCursor: 'c' }))?.metadata).toEqual({
      oldestCursor: 'c',
    });
    expect(describeError(new RequestRefusedError({ code: 'storageIdRefused', nodeId: 'c2' }))?.metadata).toEqual({
      nodeId: 'c2',
    });
    const violations = [{ field: 'f', description: 'd' }];
    expect(describeError(new ContractError({ code: 'invalidRequest', violations }, 'm'))?.violations).toEqual(
      violations,
    );
  });

  it('explains why no member can lead, and what to do about it', () => {
    const unfit = { c3: 'clock', c1: 'diskFull', c2: 'constructor' };
    const described = describeError(new RequestRefusedError({ code: 'noLeader', retryAfterMs: 100, unfit }));
    expect(described?.metadata).toEqual({ unfit: 'c1=diskFull,c2=constructor,c3=clock' });
    expect(described?.message).toMatch(/c1: its disk is full, free some space; c2: constructor; c3: its clock is off/);
    expect(described?.retryAfterMs).toBe(100);
    const silent = describeError(new RequestRefusedError({ code: 'noLeader', retryAfterMs: 100 }));
    expect(silent?.metadata).toEqual({});
  });

  it.each([
    ['unknownTarget', '', /no coordinator c2 with a vote: .*lists them/],
    ['unfitTarget', 'diskFull', /c2 can't lead now \(its disk is full, free some space\): fix that, or choose/],
    ['unfitTarget', '', /c2 can't lead now: fix that, or choose/],
    ['busy', '', /wait for its end/],
  ] as const)('tells why a transfer is refused, and what to do next: %s %s', (because, why, text) => {
    const facts = { code: 'transferRefused', because, targetId: 'c2', why } as const;
    const described = describeError(new RequestRefusedError(facts));
    expect(described?.message).toMatch(text);
    expect(described?.metadata).toEqual({ because, targetId: 'c2', ...(why === '' ? {} : { why }) });
  });
});
