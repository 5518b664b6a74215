import { ALERTS, DEFINITION_KINDS, utcDateAt } from '@synod/jobs';
import { NESTING_MAX_LEVELS } from '@synod/wire';
import {
  ALIASES,
  BUNDLES,
  ENTRY_NAMES,
  HANDLERS,
  GENERATED_KEY,
  KEYS,
  LIMITS,
  NOTIFICATIONS,
  QUEUES,
  SCHEDULES,
  SECRETS,
  SHORT_QUEUE,
  VALUES,
  WORKDAY_SETS,
} from '../world.js';
import type { Situation } from './situation.js';

/** Where in a message a field is drawn. */
export interface Place extends Situation {
  /** The names of the fields that lead here. */
  readonly path: readonly string[];
  /** The position in the innermost list, such as the number of a workflow's step. */
  readonly index: number;
}

export interface FieldHint {
  /** The values of the field. For a list or a map, these are whole lists or maps. The default depends on the type. */
  readonly values?: readonly unknown[] | ((place: Place) => unknown);
  /** How likely the field is to be set, in all logs. It is for fields that are needed, or mostly rejected. */
  readonly chance?: number | ((place: Place) => number);
  /** For a field of a oneof: how often it is chosen, relative to the others. The default is 1. */
  readonly weight?: (place: Place) => number;
  /** The length of a list. The default is 1 or 2. */
  readonly length?: (place: Place) => number;
}

const DAY_MS = 86_400_000;
const ALWAYS = { chance: 1 };
const RARELY = { chance: 0.06 };
const RESULTS = ['{"rows": 2, "files": ["a", "b"]}', '{"rows": 0, "files": []}', '{"rows": 3, "files": 7}', 'text'];
const SIGNING_KEYS = [`whsec_${'a'.repeat(32)}`, `whsec_${'b'.repeat(32)}`];
const CRON = ['* * * * *', '0 0 * * *', '0 0 * * *'];
const INTERVALS_MS = [1_000, 10_000, 60_000, DAY_MS];
const ULIMITS = ['as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack'];
const DESCRIPTIONS = ['Nightly sales', '每晚汇总销售额 📈', 'Two "lines"\nof <text>\n'];
const PARAMETER_VALUES = [{ p0: '1' }, { p0: '2' }, { p0: '1', p1: '2' }];

export const stepName = (index: number): string => `s${index}`;

/** Returns how many nested workflows contain the place, or are at the place. */
export function nestingLevelOf({ path }: Place): number {
  return Math.max(0, path.filter((name) => name === 'workflow').length - 1);
}

const isInStep = ({ path }: Place) => path.includes('steps');
const isOnFailure = ({ path }: Place) => path.includes('onFailure');
export const isCalled = ({ path }: Place) => path.includes('call') || path.includes('start');
const childCount = (place: Place) =>
  place.isCrowded && nestingLevelOf(place) === 0 && place.dice.chance(0.4)
    ? place.dice.integer(12, 40)
    : place.dice.integer(1, 3);
const earlierStep = ({ dice, index }: Place) => stepName(dice.integer(0, Math.max(0, index - 1)));
const recentDate = ({ dice, nowMs }: Place) => utcDateAt(nowMs - dice.integer(0, 2) * DAY_MS);

/** How likely a request is to use the value store. Without a store, such a request is refused. */
const chanceOfValues = ({ dice, view }: Place) =>
  view.values.store() === undefined ? 0.01 : dice.habit('values', [0, 0.1, 0.3, 0.6]);
const someValue = ({ dice }: Place) => (dice.chance(0.6) ? VALUES[0] : dice.pick(VALUES));
const KNOWN_LIMIT = {
  ...ALWAYS,
  values: ({ dice, view }: Place) => dice.pickIfAny(view.limits.all())?.name ?? LIMITS[0],
};
const STORED_VALUE = { chance: chanceOfValues, values: someValue };

/** Where no workflow is allowed, one is still drawn now and then, for the validators to refuse. */
function weightOfWorkflow(place: Place): number {
  const rarely = 0.005;
  if (isOnFailure(place) || isCalled(place)) return rarely;
  if (!isInStep(place)) return 1.5;
  const mayNest = nestingLevelOf(place) < NESTING_MAX_LEVELS;
  return mayNest ? place.dice.habit('nested steps', [rarely, 0.3, 1]) : rarely;
}

/** Picks the revision of something that the request could be about, so that it is often the right one. */
function someRevision({ dice, view, jobs }: Place): number {
  const subjects = dice.pick<readonly { revision: number }[]>([
    jobs,
    view.queues(),
    view.limits.all(),
    view.listSchedules('', 2),
  ]);
  return dice.pickIfAny(subjects)?.revision ?? 0;
}

/**
 * Values that make a field meaningful in the fuzzer's world, by `Message.field` or, for all messages, by `field`. A field
 * without a hint is drawn by its type. Hints know no rules between fields: those are for the validators.
 */
export const FIELD_HINTS: Readonly<Record<string, FieldHint>> = {
  queue: { values: QUEUES },
  scheduleId: {
    ...ALWAYS,
    values: ({ dice, view }) => dice.pickIfAny(view.listSchedules('', 2))?.scheduleId ?? SCHEDULES[0],
  },
  schedule: { values: SCHEDULES },
  idempotencyKey: { chance: 0.15, values: [...KEYS, ...KEYS, 'key/3', 'key/4', GENERATED_KEY] },
  idempotencyKeyLifetimeMs: { values: [60_000, 3_600_000, 7_200_000], chance: 0.06 },
  ifRevision: { ...RARELY, values: someRevision },
  labels: {
    values: [{ team: 'a' }, { team: 'b', 10: 'x' }, { traceparent: `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01` }],
  },
  priority: { values: [-1, 0, 1, 5] },
  lostAfterMs: { values: [3_000, 60_000] },
  timeZone: { values: ['UTC', 'Europe/Berlin'] },
  params: { values: PARAMETER_VALUES },
  set: { chance: 0.7, values: ['production', 'staging'] },

  'SubmitJobRequest.spec': ALWAYS,
  'SubmitJobsRequest.specs': { ...ALWAYS, length: ({ dice }) => dice.pick([1, 2, 2, 3, 5]) },
  'JobSpec.exec': { weight: (place) => (isCalled(place) ? 0.05 : 1) },
  'JobSpec.http': { weight: (place) => (isCalled(place) ? 0.05 : 0.4) },
  'JobSpec.workflow': { weight: weightOfWorkflow },
  'JobSpec.wait': { weight: (place) => (isInStep(place) ? 0.6 : 0.005) },
  'JobSpec.workerLabels': { values: [{ zone: 'a' }, { zone: 'b' }] },
  'JobSpec.constraints': { values: [['zone!=a'], ['zone!=c']] },
  'JobSpec.resources': { values: [{ cpu: 1 }, { cpu: 0.5, gpu: 1 }, { cpu: 2 }] },
  // Each option suits only one policy, and few jobs have an on-failure job, so both are set more often there.
  'JobSpec.placement': { chance: (place) => (isOnFailure(place) ? 0.7 : 0.2) },
  'JobSpec.placementOptions': { chance: (place) => (isOnFailure(place) ? 0.6 : RARELY.chance) },
  'JobSpec.limitKey': { values: KEYS },
  'JobSpec.limitKeyFrom': { values: (place) => (isInStep(place) && place.dice.chance(0.6) ? 'item' : 'params.p0') },
  'JobSpec.uniqueKey': { values: KEYS },
  'JobSpec.alias': { values: ALIASES },
  'JobSpec.description': { values: DESCRIPTIONS },
  'Step.description': { values: DESCRIPTIONS },
  'JobSpec.cleanUpTimeoutMs': { chance: ({ dice }) => dice.habit('clean-ups', [0, 0.2, 0.6]) },
  'JobSpec.keep': { chance: (place) => (isOnFailure(place) ? 0.4 : place.dice.habit('keep policies', [0.05, 0.3])) },
  'KeepPolicy.succeeded': { chance: 0.6 },
  'KeepPolicy.failed': { chance: 0.6 },
  'KeepPolicy.cancelled': { chance: 0.6 },
  'KeepRule.forMs': { chance: 0.5, values: [0, 1_000, 600_000] },
  'KeepRule.maxJobs': { chance: 0.5, values: [0, 1, 5] },
  'KeepRule.maxAgeMs': { chance: 0.5, values: [1_000, 600_000] },
  'JobSpec.params': {},
  'JobSpec.paramValues': { ...RARELY, values: PARAMETER_VALUES },
  'PlacementOptions.choices': { values: [2, 3] },
  'PlacementOptions.loadFactorPercent': { values: [150] },
  'RetryPolicy.maxAttempts': { chance: 0.9 },
  'RetryPolicy.notRetriedErrors': { values: [['a'], ['timedOut']] },
  'PollPolicy.notYet': { values: [[1], [2, 3], [202]] },
  'ArraySpec.size': { chance: 0.8, values: childCount },
  'Parameter.name': { ...ALWAYS, values: ({ index }) => `p${index}` },
  'Parameter.type': { chance: 0.3 },
  'Parameter.default': { chance: 0.97, values: ['1', '1', '1', '2', 'true', '2026-01-01'] },
  'Parameter.enum': { ...RARELY, values: [['1', '2']] },
  'Parameter.pattern': { ...RARELY, values: ['[0-9]+'] },

  'ExecTask.command': { chance: 0.9 },
  'ExecTask.image': { chance: 0.3 },
  'ExecTask.pull': RARELY,
  'ExecTask.network': RARELY,
  'ExecTask.mounts': RARELY,
  'ExecTask.podTemplate': { ...RARELY, values: ['default', 'gpu'] },
  'ExecTask.limits': RARELY,
  env: { chance: 0.2, values: [{ A: 'a' }, { A: 'b', B: 'größe' }] },
  secretEnv: { ...RARELY, values: [['A']] },
  secrets: { values: [{ S: '/run/secret' }, ...SECRETS.map((name) => ({ S: `cluster:${name}` }))] },
  files: RARELY,
  'ExecTask.outputs': { chance: chanceOfValues, values: [['out'], ['out', 'logs']] },
  cwd: { values: ['/srv'] },
  'Bundle.sha256': { ...ALWAYS, values: BUNDLES },
  'RemoteFile.sha256': { ...ALWAYS, values: BUNDLES },
  'RemoteFile.to': ALWAYS,
  url: { ...ALWAYS, values: ['https://example.org/a'] },
  'Mount.source': { ...ALWAYS, values: ['/data'] },
  'Mount.target': { ...ALWAYS, values: ({ index }) => `/mount${index}` },
  'ExecLimits.ulimits': { length: ({ dice }) => dice.pick([1, ULIMITS.length]) },
  'Ulimit.name': { ...ALWAYS, values: ({ index }) => ULIMITS[index] },
  'Ulimit.hard': { ...ALWAYS, values: [3, -1] },
  'ExecLimits.memoryMaxBytes': { values: [2 ** 30] },
  'HttpTask.method': { chance: 0.7, values: ['POST', 'PUT', 'GET'] },
  'HttpTask.headers': { chance: 0.4, values: [{ A: 'a' }] },
  'HttpTask.secretHeaders': { ...RARELY, values: [['A']] },
  'StatusRange.from': { ...ALWAYS, values: [200] },
  'StatusRange.to': { ...ALWAYS, values: [200, 299] },
  'HandlerTask.handler': { ...ALWAYS, values: HANDLERS },
  payloadRef: STORED_VALUE,

  'WorkflowTask.steps': { ...ALWAYS, length: childCount },
  'WorkflowTask.result': { chance: (place) => (isInStep(place) ? 0.5 : 0.01), values: [stepName(0), stepName(1)] },
  'WorkflowTask.paramPaths': {
    chance: (place) => (isInStep(place) ? 0.3 : 0.01),
    values: (place) => ({ p0: place.dice.pick(['item', 'params.p0', `${earlierStep(place)}.rows`]) }),
  },
  'Step.name': { ...ALWAYS, values: ({ index }) => stepName(index) },
  'Step.job': ALWAYS,
  'Step.needs': {
    chance: 0.5,
    values: (place) =>
      place.index === 0
        ? {}
        : {
            [earlierStep(place)]: place.dice.pick(['succeeded', 'succeeded', 'failed', 'finished', 'ran']),
            ...(place.dice.chance(0.15) && { [earlierStep(place)]: 'watched' }),
          },
  },
  'Step.when': {
    values: (place) => {
      const step = earlierStep(place);
      if (place.index === 0) return place.dice.pick(['', 'params.p0 == 1']);
      return place.dice.pick([
        `${step}.rows > 0`,
        `${step}.rows == 0 or not ${step}.rows < 3`,
        `${step}.status != 200`,
        `${step} == failed`,
      ]);
    },
  },
  'Step.forEach': { values: (place) => (place.index === 0 ? '' : `${earlierStep(place)}.files`) },
  'Step.items': { length: childCount },
  'RetryJobRequest.spec': { chance: 0 },
  'RetryJobRequest.fresh': RARELY,
  'RetryJobRequest.failedItemsOnly': RARELY,
  'RetryJobRequest.alsoFrom': { ...RARELY, values: [[stepName(0)], [stepName(1)]] },
  'RetryJobRequest.fromEntry': { ...RARELY, values: ENTRY_NAMES },
  'RetryJobRequest.dryRun': { chance: 0.02 },
  'ChangeJobRequest.priority': { chance: 0.7, values: [-1, 0, 1, 5] },
  'ChangeJobRequest.queue': { chance: 0.4, values: QUEUES },
  'ChangeJobRequest.delayMs': { chance: 0.3, values: [0, 1_000, 60_000] },
  'ChangeJobRequest.payload': { chance: 0.03 },
  'ChangeJobRequest.payloadRef': { ...STORED_VALUE, chance: 0.4 },
  'ChangeJobRequest.releaseKey': { chance: 0.02 },
  'ChangeJobRequest.clearOutput': { chance: 0.02 },
  'ChangeJobRequest.keptOutput': { chance: 0.01 },
  'ChangeJobRequest.fresh': { chance: 0.02 },
  'ChangeJobRequest.fencingToken': { chance: 0.01 },
  'SignalJobRequest.data': { values: RESULTS },
  'CancelJobRequest.force': { chance: 0.15 },
  'SendMessageRequest.jobId': { chance: 0 },
  'SendMessageRequest.spec': { chance: 0 },
  'SendMessageRequest.dataRef': STORED_VALUE,
  'SendMessageRequest.topic': ALWAYS,
  // The checks recognize a message by its data. Messages without data are equal, so their idempotency keys replay.
  'SendMessageRequest.data': { chance: 0.8, values: ({ dice }) => `[${dice.nextUint32()},${dice.nextUint32()}]` },

  'SetScheduleRequest.scheduleId': { ...ALWAYS, values: SCHEDULES },
  'SetScheduleRequest.spec': ALWAYS,
  'ScheduleSpec.job': ALWAYS,
  'ScheduleSpec.timing': { chance: 0.9 },
  'ScheduleSpec.overlap': { chance: 0.9 },
  'ScheduleSpec.timeZone': { ...RARELY, values: ['Europe/Berlin'] },
  'ScheduleSpec.dst': RARELY,
  'ScheduleSpec.offsetMs': RARELY,
  'ScheduleSpec.cron': { ...RARELY, values: CRON },
  'ScheduleSpec.everyMs': { ...RARELY, values: INTERVALS_MS },
  'ScheduleSpec.onDayOff': { chance: 0.5 },
  'ScheduleSpec.workdays': { chance: 0.3, values: WORKDAY_SETS },
  'ScheduleSpec.params': {},
  'ScheduleSpec.maxRuns': { values: [1, 3, 50] },
  'ScheduleSpec.description': { values: DESCRIPTIONS },
  'ScheduleSpec.keepRuns': { values: [0, 1, 2] },
  'Timing.onRequest': { weight: () => 0.5 },
  'IntervalTiming.offsetMs': { values: [100] },
  'CronTiming.expression': { ...ALWAYS, values: CRON },
  'IntervalTiming.everyMs': { ...ALWAYS, values: INTERVALS_MS },
  'WebhookSpec.verify': ALWAYS,
  'WebhookSpec.key': { chance: 0.8, values: SIGNING_KEYS },
  'TriggerScheduleRequest.date': { values: recentDate },
  'BackfillScheduleRequest.from': { values: recentDate },
  'BackfillScheduleRequest.through': { chance: 0.9, values: recentDate },
  'SetWorkdaysRequest.name': { ...ALWAYS, values: WORKDAY_SETS },
  'SetWorkdaysRequest.spec': ALWAYS,
  'DeleteWorkdaysRequest.name': { ...ALWAYS, values: WORKDAY_SETS },
  'WorkdaysSpec.weekdays': { ...ALWAYS, values: [['mon', 'tue', 'wed', 'thu', 'fri'], ['sat', 'sun'], ['mon']] },
  'WorkdaysSpec.except': { values: (place) => [recentDate(place)] },
  'WorkdaysSpec.also': { values: (place) => [recentDate(place)] },

  'SetQueueRequest.queue': { ...ALWAYS, values: QUEUES },
  'SetQueueRequest.settings': ALWAYS,
  'PauseQueueRequest.queue': { ...ALWAYS, values: QUEUES },
  'PauseQueueRequest.forMs': { chance: 0.5, values: [0, 1_000, 60_000] },
  'ResumeQueueRequest.queue': { ...ALWAYS, values: QUEUES },
  'ResetQueueRequest.queue': { ...ALWAYS, values: QUEUES },
  'RedriveQueueRequest.queue': { ...ALWAYS, values: QUEUES },
  'SetQueueKeyRequest.limits': ALWAYS,
  'SetQueueKeyRequest.ifRevision': {
    chance: 0.15,
    values: ({ dice, view }) => view.queueKeys.get(dice.pick(QUEUES), dice.pick(KEYS)).revision,
  },
  'KeyLimits.maxRunning': { chance: 0.6, values: [1, 2, 5] },
  'KeyLimits.rate': { chance: 0.5 },
  'PauseQueueKeyRequest.forMs': { chance: 0.6, values: [0, 1_000, 60_000] },
  'QueueSettings.maxUnfinished': { values: [2, 6, 20] },
  'QueueSettings.keepSucceededMs': { values: [30_000] },
  'QueueSettings.keepFailedMs': { values: [30_000] },
  'QueueSettings.keepSucceededJobs': { values: [0, 3] },
  'QueueSettings.keepFailedJobs': { values: [0, 3] },
  'RateLimit.tokens': ALWAYS,
  'RateLimit.perMs': ALWAYS,
  'RateLimit.fixedWindow': { chance: 0.3 },

  'SetLimitRequest.name': { ...ALWAYS, values: LIMITS },
  'SetLimitRequest.settings': ALWAYS,
  'LimitSettings.queues': { ...ALWAYS, values: [QUEUES, QUEUES, [...QUEUES, SHORT_QUEUE], [QUEUES[0]], [QUEUES[1]]] },
  'PauseLimitRequest.name': KNOWN_LIMIT,
  'PauseLimitRequest.forMs': { chance: 0.5, values: [0, 1_000, 60_000] },
  'ResumeLimitRequest.name': KNOWN_LIMIT,
  'ResetLimitRequest.name': KNOWN_LIMIT,
  'DeleteLimitRequest.name': KNOWN_LIMIT,
  'DeleteLimitRequest.force': { chance: 0.5 },
  'SetLimitKeyRequest.name': KNOWN_LIMIT,
  'SetLimitKeyRequest.limits': ALWAYS,
  'SetLimitKeyRequest.ifRevision': {
    chance: 0.15,
    values: ({ dice, view }) => view.limits.keys.get(dice.pick(LIMITS), dice.pick(KEYS)).revision,
  },
  'PauseLimitKeyRequest.name': KNOWN_LIMIT,
  'PauseLimitKeyRequest.forMs': { chance: 0.6, values: [0, 1_000, 60_000] },
  'ResumeLimitKeyRequest.name': KNOWN_LIMIT,
  'ResetLimitKeyRequest.name': KNOWN_LIMIT,

  'SetNotificationRequest.name': { ...ALWAYS, values: NOTIFICATIONS },
  'SetNotificationRequest.spec': ALWAYS,
  'DeleteNotificationRequest.name': { ...ALWAYS, values: NOTIFICATIONS },
  'RedriveNotificationRequest.name': { ...ALWAYS, values: NOTIFICATIONS },
  'NotificationSpec.to': {
    ...ALWAYS,
    values: [['https://example.org/a'], ['slack:https://example.org/a', 'mailto:ops@example.org']],
  },
  'NotificationSpec.on': { chance: 0.7, values: ({ dice }) => dice.subset(ALERTS) },
  'NotificationSpec.signingKey': { chance: 0.8, values: SIGNING_KEYS },

  'ApplyDefinitionRequest.definition': ALWAYS,
  'ApplyDefinitionRequest.force': { chance: 0.5 },
  'Definition.schedule': { weight: () => 3 },
  'Definition.queue': {},
  'PruneDefinitionRequest.kind': { ...ALWAYS, values: DEFINITION_KINDS },

  'AttemptReport.startedAtMs': { chance: 0.8, values: ({ nowMs }) => nowMs - 10 },
  'AttemptReport.finishedAtMs': { chance: 0.7, values: ({ nowMs }) => nowMs },
  'AttemptReport.end': { chance: 0.8 },
  'AttemptReport.imageDigest': { values: [`sha256:${BUNDLES[0]}`] },
  'AttemptEnd.outcome': {
    ...ALWAYS,
    values: ({ dice }) =>
      `ATTEMPT_STATE_${dice.chance(dice.habit('success', [0.2, 0.5, 0.8])) ? 'SUCCEEDED' : dice.pick(['FAILED', 'FAILED', 'FAILED', 'TIMED_OUT', 'CANCELLED', 'LOST'])}`,
  },
  'AttemptEnd.exitCode': { chance: 0.7 },
  'AttemptEnd.signal': { values: ['SIGKILL'] },
  'AttemptEnd.result': {
    chance: (place) => 0.7 - chanceOfValues(place),
    values: RESULTS.map((result) => Buffer.from(result).toString('base64')),
  },
  'AttemptEnd.progressValue': { chance: 0.2, values: ['40', '{"done":3}'] },
  'AttemptEnd.expectedError': { chance: 0.2 },
  'AttemptEnd.resultMasked': { chance: 0.15 },
  'AttemptEnd.resultRef': STORED_VALUE,
  'AttemptEnd.outputs': { chance: chanceOfValues },
  'AttemptEnd.waitsForValueStore': RARELY,
  'Output.path': { ...ALWAYS, values: ({ index }) => ['out', 'logs'][index] },
  'Output.value': { ...ALWAYS, values: someValue },
  'AttemptEnd.suspendedOn': { values: ENTRY_NAMES },
  'AttemptEnd.restart': { chance: ({ dice }) => dice.habit('restarts', [0, 0.1, 0.4]) },
  'JournalWrite.name': { ...ALWAYS, values: ENTRY_NAMES },
  'JournalWrite.call': { weight: () => 2 },
  'JournalWrite.step': { weight: () => 2 },
  'JournalWrite.receive': { weight: () => 2 },
  'JournalWrite.caught': { weight: () => 0.2 },
  'JournalWrite.cancelled': { weight: () => 0.7 },
  'JournalWrite.start': { weight: () => 0.5 },
  'JournalWrite.select': { weight: () => 0.5 },
  'JournalWrite.cancelCall': { weight: () => 0.5, values: ENTRY_NAMES },
  'JournalWrite.publish': { weight: () => 0.5 },
  'JournalWrite.patch': { weight: () => 0.5, values: [true, false] },
  'Select.calls': { values: ({ dice }) => dice.subset(ENTRY_NAMES) },
  'Select.timeoutMs': { values: [0, 100, 5_000] },
  'Publish.value': { ...ALWAYS, values: ['1', '2', '{"größe":3}'] },
  'Publish.position': { ...ALWAYS, values: [1, 2, 3, 2 ** 20] },
  'StepOutcome.value': { values: RESULTS },
  'StepOutcome.valueRef': STORED_VALUE,
  'StepOutcome.error': { chance: 0.6 },
  'StepOutcome.tries': { chance: 0.6 },
  'StepOutcome.retryInMs': { chance: 0.4 },
  'Receive.timeoutMs': { values: [0, 100, 5_000] },
  'Call.fingerprints': { chance: 0.25, values: [['a'], ['a'], ['a', 'b']] },
  'Call.specs': { ...ALWAYS, length: (place) => (place.dice.chance(0.5) ? 1 : childCount(place)) },
  'Call.isList': { chance: 0.7 },
};
