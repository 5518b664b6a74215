import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aScheduleSpec, Driver } from '../../testing/machine.spec-support.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { WebhookSpec } from '../../model/records/schedules/webhook.js';
import type { DeleteDefinition, SetDefinition } from './definition-commands.js';
import { DEFINITION_KINDS } from '../../model/records/cluster/definition.js';
import type { ApplyTerms, DefinitionKind } from '../../model/records/cluster/definition.js';

const CALLER = { address: '127.0.0.1', tokenId: '', trusted: true };

/** For each kind, returns the command that sets one version of the definition `a`. */
const SETTERS: Record<DefinitionKind, (version: number) => SetDefinition> = {
  workdays: (version) => ({ type: 'setWorkdays', name: 'a', days: { weekdays: [], except: [`${version}`], also: [] } }),
  queue: (maxRunning) => ({
    type: 'setQueue',
    queue: 'a',
    settings: { ...NO_QUEUE_SETTINGS, maxRunning },
    ifRevision: undefined,
  }),
  limit: (maxRunning) => ({
    type: 'setLimit',
    name: 'a',
    settings: { queues: ['a'], maxRunning, maxRunningPerKey: 0 },
  }),
  notification: (version) => ({
    type: 'setNotification',
    name: 'a',
    notification: { to: [`mailto:${version}`], on: [], queue: '', schedule: '', labels: {} },
    keepsKey: false,
  }),
  schedule: (jitterMs) => ({ type: 'setSchedule', scheduleId: 'a', spec: aScheduleSpec({ jitterMs }), paused: false }),
};

const DELETERS: Record<DefinitionKind, DeleteDefinition> = {
  workdays: { type: 'deleteWorkdays', name: 'a' },
  queue: { type: 'resetQueue', queue: 'a', ifRevision: undefined },
  limit: { type: 'deleteLimit', name: 'a', force: false },
  notification: { type: 'deleteNotification', name: 'a' },
  schedule: { type: 'deleteSchedule', scheduleId: 'a' },
};

let driver: Driver;

beforeEach(() => {
  driver = new Driver();
  driver.raiseLevel();
});

/** Sends a command as part of an apply under the set `red`. Returns what it did, or why it was refused. */
function apply(command: SetDefinition | DeleteDefinition, terms: Partial<ApplyTerms> = {}): string {
  const body = { ...command, apply: { set: 'red', force: false, pausesQueue: false, ...terms } };
  const [reply] = driver.apply(driver.envelope(body, { caller: CALLER })).replies;
  if (reply?.type !== 'refused') return reply?.type === 'definitionApplied' ? reply.change : 'unexpected';
  return reply.refusal.code === 'definitionConflict' ? reply.refusal.conflict.cause : reply.refusal.code;
}

const auditDetails = () => driver.machine.access.audit(() => true, 10).map(({ detail }) => detail);

describe.each(DEFINITION_KINDS)('an applied definition of the kind %s', (kind) => {
  const version = SETTERS[kind];
  const deletion = DELETERS[kind];
  const setOf = () => driver.machine.definitions.setOf({ kind, name: 'a' });
  const revision = () => driver.machine.definitions.judge(version(1), 'red').revision;

  it('needs feature level 10', () => {
    driver = new Driver();
    driver.raiseLevel(9);
    expect([apply(version(1)), apply(deletion)]).toEqual(['featureLevelTooLow', 'featureLevelTooLow']);
  });

  it('gets no new revision and no audit record when it is applied again', () => {
    expect(apply(version(1), { ifRevision: 0 })).toBe('created');
    const before = revision();
    expect(apply(version(1), { ifRevision: 0 })).toBe('unchanged');
    expect([revision(), auditDetails()]).toEqual([before, [expect.stringMatching(/by apply, set red$/)]]);
  });

  it('keeps its set through an edit, which only force overwrites or prunes', () => {
    apply(version(1));
    driver.command(version(2));
    expect([setOf(), apply(version(1)), apply(deletion)]).toEqual(['red', 'edited', 'edited']);
    expect([apply(version(3), { force: true }), apply(version(4))]).toEqual(['updated', 'updated']);
  });

  it('has no conflict after an edit that changed nothing, or that was copied into the file', () => {
    apply(version(1));
    driver.command(version(1));
    expect(apply(version(2))).toBe('updated');
    driver.command(version(3));
    expect([apply(version(3)), apply(version(4))]).toEqual(['adopted', 'updated']);
  });

  it('is neither replaced nor pruned at an outdated revision, even with force', () => {
    apply(version(1));
    const outdated = { ifRevision: revision(), force: true };
    driver.command(version(2));
    expect([apply(version(3), outdated), apply(deletion, outdated)]).toEqual(['revisionMismatch', 'revisionMismatch']);
  });

  it('is not taken over if somebody has changed it since the plan, even with force', () => {
    driver.command(version(2));
    const outdated = revision();
    driver.command(version(3));
    expect(apply(version(1), { ifRevision: outdated, force: true })).toBe('revisionMismatch');
    expect(apply(version(1), { ifRevision: 0, force: true })).toBe('revisionMismatch');
    expect(apply(version(1), { ifRevision: revision(), force: true })).toBe('updated');
  });

  it('is adopted only if it matches what somebody created by hand', () => {
    driver.command(version(1));
    expect([apply(version(2)), apply(deletion, { force: true })]).toEqual(['notApplied', 'otherSet']);
    expect([apply(version(1)), setOf()]).toEqual(['updated', 'red']);
  });

  it('leaves its set only by force, and is never pruned by another set', () => {
    apply(version(1));
    expect([apply(version(1), { set: 'blue' }), apply(version(2), { set: '' })]).toEqual(['otherSet', 'otherSet']);
    expect(apply(deletion, { set: 'blue', force: true })).toBe('otherSet');
    expect([apply(version(2), { set: '', force: true }), setOf()]).toEqual(['updated', 'red']);
    expect([apply(version(2), { set: 'blue', force: true }), setOf()]).toEqual(['updated', 'blue']);
  });

  it('is forgotten when it is pruned or deleted by hand', () => {
    apply(version(1));
    expect([apply(deletion), apply(deletion), setOf()]).toEqual(['deleted', 'unchanged', undefined]);
    apply(version(1));
    driver.command(deletion);
    driver.command(version(1));
    expect(setOf()).toBeUndefined();
  });

  it('keeps its set and its edit in a checkpoint', () => {
    apply(version(1));
    driver.command(version(2));
    const { machine, options } = driver;
    const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
    expect(restored.definitions.judge(version(1), 'red').conflict).toMatchObject({ cause: 'edited', set: 'red' });
  });
});

describe('pauses', () => {
  it('are no edit, and outlast an update', () => {
    apply(SETTERS.schedule(1));
    apply(SETTERS.queue(1));
    driver.command({ type: 'pauseSchedule', scheduleId: 'a', paused: true, reason: '' });
    driver.command({ type: 'pauseQueue', queue: 'a', paused: true, reason: '' });
    expect([apply(SETTERS.schedule(2)), apply(SETTERS.queue(2))]).toEqual(['updated', 'updated']);
    expect([driver.machine.schedule('a')?.paused, driver.machine.queue('a')?.paused]).toEqual([true, true]);
  });

  it.each([true, false])('outlast pruning a queue, as do its jobs (paused: %s)', (paused) => {
    apply(SETTERS.queue(1), { pausesQueue: paused });
    driver.submitOne({ queue: 'a' });
    expect(apply(DELETERS.queue)).toBe('deleted');
    expect(driver.machine.queue('a')).toMatchObject({ paused, settings: NO_QUEUE_SETTINGS, counts: { ready: 1 } });
  });
});

describe('a replaced key', () => {
  const schedule = (webhook: WebhookSpec): SetDefinition => {
    return { type: 'setSchedule', scheduleId: 'a', spec: aScheduleSpec({ webhook }), paused: false };
  };
  const notification = (signingKey: string): SetDefinition => ({
    type: 'setNotification',
    name: 'a',
    notification: { to: ['https://example.com/hook'], on: [], queue: '', schedule: '', labels: {}, signingKey },
    keepsKey: false,
  });

  it('of a webhook is no edit', () => {
    apply(schedule({ verify: 'token', key: 'the-first-key-of-the-hook' }));
    driver.command(schedule({ verify: 'token', key: 'the-second-key-of-the-hook' }));
    expect(driver.machine.schedule('a')?.spec.webhook?.key).toBe('the-second-key-of-the-hook');
    expect(apply(DELETERS.schedule)).toBe('deleted');
  });

  it('of a notification is no edit', () => {
    apply(notification('first'));
    driver.command(notification('second'));
    expect(apply(DELETERS.notification)).toBe('deleted');
  });

  it('does not hide another change that comes with it', () => {
    apply(schedule({ verify: 'token', key: 'the-first-key-of-the-hook' }));
    driver.command(schedule({ verify: 'github', key: 'the-second-key-of-the-hook' }));
    expect(apply(DELETERS.schedule)).toBe('edited');
  });
});

describe('a queue whose value moves from one setting to another', () => {
  const versions = [{ weight: 3 }, { maxUnfinished: 3 }, { maxPriority: 3 }].map((settings): SetDefinition => ({
    type: 'setQueue',
    queue: 'a',
    settings: { ...NO_QUEUE_SETTINGS, ...settings },
    ifRevision: undefined,
  }));

  it('is updated by an apply', () => {
    expect(versions.map((version) => apply(version))).toEqual(['created', 'updated', 'updated']);
  });

  it('gets another revision, even if it was never applied', () => {
    const revisions = versions.map((version) => {
      driver.command(version);
      return driver.machine.definitions.judge(SETTERS.queue(1), 'red').revision;
    });
    expect(new Set(revisions).size).toBe(versions.length);
  });
});
