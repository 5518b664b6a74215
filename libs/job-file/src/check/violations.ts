import { SynodClientError, type FieldViolation, type JobSpec } from '@synod/client';
import {
  detachLargePayloads,
  detachSurplus,
  detachUnsendable,
  scheduleSpecToWire,
  setLimitRequest,
  setNotificationRequest,
  setQueueRequest,
  setWorkdaysRequest,
  specsToWire,
  within,
  type Specs,
} from '@synod/client/requests';
import {
  ContractError,
  isMaskViolation,
  notificationNameFromWire,
  notificationSpecFromWire,
  pauseScheduleFromWire,
  scheduleTimingFromWire,
  setLimitFromWire,
  setQueueFromWire,
  setScheduleFromWire,
  setWorkdaysFromWire,
  submitJobsFromWire,
  type TimingQuery,
} from '@synod/contracts';
import { CronError, nominalTimes, offsetMsAt, timingFieldOf } from '@synod/cron';
import { JOBS_TOO_LARGE, services } from '@synod/wire';
import type { JobFile } from '../read/job-file.js';
import type { LimitOfFile } from '../read/limits.js';
import type { NotificationOfFile } from '../read/notifications.js';
import type { QueueOfFile } from '../read/queues.js';
import type { ScheduleOfFile } from '../read/schedules.js';
import type { WorkdaysOfFile } from '../read/workdays.js';

// Finds the violations that the cluster would report. Each definition takes the path of a real request: the client
// builds it, it is encoded and decoded, and the coordinator's functions validate it. No rule is repeated here.

export type SubmissionKey = Pick<JobFile, 'idempotencyKey' | 'idempotencyKeyLifetimeMs'>;

export function queueViolations({ queue, settings }: QueueOfFile): readonly FieldViolation[] {
  return violationsOf(() => {
    setQueueFromWire(received(services.QueueService.service.SetQueue, setQueueRequest(queue, settings)));
  });
}

export function limitViolations({ name, settings }: LimitOfFile): readonly FieldViolation[] {
  return violationsOf(() => {
    setLimitFromWire(received(services.LimitService.service.SetLimit, setLimitRequest(name, settings)));
  });
}

export function notificationViolations({ name, spec }: NotificationOfFile): readonly FieldViolation[] {
  const { SetNotification } = services.NotificationService.service;
  return [
    ...violationsOf(() => notificationNameFromWire({ name })),
    ...violationsOf(() => notificationSpecFromWire(received(SetNotification, setNotificationRequest(name, spec)))),
  ];
}

export function workdaysViolations({ name, spec }: WorkdaysOfFile): readonly FieldViolation[] {
  return violationsOf(() => {
    setWorkdaysFromWire(received(services.ScheduleService.service.SetWorkdays, setWorkdaysRequest(name, spec)));
  });
}

/** A masked secret is not a violation here, because the cluster replaces it with the stored schedule's secret. */
export function scheduleViolations({ scheduleId, spec, paused, pauseReason }: ScheduleOfFile): FieldViolation[] {
  const violations: FieldViolation[] = [];
  const thrown = violationsOf(() => {
    const sent = { scheduleId, spec: scheduleSpecToWire(spec) };
    within('spec.job', () => detachLargePayloads([sent.spec.job]));
    const receive = () => received(services.ScheduleService.service.SetSchedule, sent);
    violations.push(...violationsOfSpecs([sent.spec.job], () => setScheduleFromWire(receive())));
    const request = receive();
    const when = request.spec === null ? undefined : scheduleTimingFromWire(request.spec);
    if (when !== undefined) violations.push(...timingViolations(when));
    else if (spec.timeZone) violations.push(...zoneViolations(spec.timeZone));
    if (paused === true) pauseScheduleFromWire({ scheduleId, reason: pauseReason ?? '' }, true);
  });
  return [...violations, ...thrown].filter((violation) => !isMaskViolation(violation));
}

export function submissionViolations(jobs: readonly JobSpec[], key?: SubmissionKey): readonly FieldViolation[] {
  const violations: FieldViolation[] = [];
  const thrown = violationsOf(() => {
    const request = {
      specs: specsToWire(jobs),
      idempotencyKey: key?.idempotencyKey ?? '',
      idempotencyKeyLifetimeMs: key?.idempotencyKey === undefined ? 0 : (key.idempotencyKeyLifetimeMs ?? 0),
    };
    for (const [index, spec] of request.specs.entries()) within(`specs[${index}]`, () => detachLargePayloads([spec]));
    const validate = () => submitJobsFromWire(received(services.JobService.service.SubmitJobs, request));
    violations.push(...violationsOfSpecs(request.specs, validate));
  });
  return [...violations, ...thrown];
}

/** Validates a request that holds `specs`, without the payloads that the client would move to the value store. */
function violationsOfSpecs(specs: Specs, validate: () => unknown): readonly FieldViolation[] {
  detachUnsendable(specs);
  for (;;) {
    const violations = violationsOf(validate);
    const isTooLarge = violations.some(({ reason }) => reason === JOBS_TOO_LARGE);
    if (!isTooLarge || detachSurplus(specs).length === 0) return violations;
  }
}

function timingViolations({ timing, names }: TimingQuery): readonly FieldViolation[] {
  try {
    nominalTimes(timing);
    return [];
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    return [{ field: names[timingFieldOf(error.facts)], description: error.message }];
  }
}

function zoneViolations(timeZone: string): readonly FieldViolation[] {
  try {
    offsetMsAt(0, timeZone);
    return [];
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    return [{ field: 'spec.time_zone', description: error.message }];
  }
}

interface RequestCodec<Sent, Received> {
  requestSerialize(request: Sent): Buffer;
  requestDeserialize(bytes: Buffer): Received;
}

/** Returns a request as a coordinator receives it, with the defaults of all unset fields. */
export function received<Sent, Received>(method: RequestCodec<Sent, Received>, request: NoInfer<Sent>): Received {
  return method.requestDeserialize(method.requestSerialize(request));
}

/** Runs a validation of the client or the coordinator, and returns the violations that it throws. */
export function violationsOf(validate: () => unknown): readonly FieldViolation[] {
  try {
    validate();
    return [];
  } catch (error) {
    if (error instanceof ContractError && error.facts.code === 'invalidRequest') return error.facts.violations;
    if (error instanceof SynodClientError && error.facts.violations.length > 0) return error.facts.violations;
    throw error;
  }
}
