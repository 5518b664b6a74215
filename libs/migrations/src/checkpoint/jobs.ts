import { named, fieldsOf } from './positions.js';
import type { Fields } from './positions.js';

/**
 * Converts a job from the format of version 0.1, which stored its fields as an array. The last fields of the array may
 * be missing, in which case they have their default values.
 */
export function jobOf(jobId: string, values: Fields): object {
  const names =
    'state revision submittedAtMs finishedAtMs finishedOrder cancelRequested cancelReason lostAttempts principal';
  const { finishedOrder, ...job } = named(names, values);
  const [spec, attempts, drainedAttempts = 0, failedAttempts, waitReason, waitsUntilMs, retriedAtMs, firing] =
    values.slice(9);
  const [scheduleId, nominalMs, origin, terminated] = fieldsOf(firing);
  return {
    ...job,
    jobId,
    drainedAttempts,
    spec: specOf(fieldsOf(spec)),
    attempts: fieldsOf(attempts).map((attempt) => attemptOf(fieldsOf(attempt))),
    ...(finishedOrder === 0 ? {} : { finishedOrder }),
    ...(typeof failedAttempts === 'number' && failedAttempts > 0 ? { failedAttempts } : {}),
    ...(typeof waitReason === 'string' ? { waitReason, waitsUntilMs } : {}),
    ...(typeof retriedAtMs === 'number' && retriedAtMs > 0 ? { retriedAtMs } : {}),
    ...(firing === undefined ? {} : { firing: { scheduleId, nominalMs, origin } }),
    ...(terminated === true ? { terminated } : {}),
  };
}

function attemptOf(values: Fields): object {
  const [, generation, counter] = values;
  const [end, evicting] = values.slice(9);
  const names = 'attempt generation counter workerId workerIncarnation state assignedAtMs startedAtMs finishedAtMs';
  const { generation: _, counter: __, ...attempt } = named(names, values);
  return {
    ...attempt,
    fencingToken: { generation, counter },
    ...(end === null
      ? {}
      : {
          end: {
            ...named('exitCode signal message result stdoutTail stderrTail errorType', fieldsOf(end)),
            outcome: attempt.state,
          },
        }),
    ...(evicting === true ? { evicting } : {}),
  };
}

export function specOf(values: Fields): object {
  const [task, queue, labels, workerLabels, placement] = values;
  const [additions = {}] = values.slice(11);
  const { retry, onFailure, ...plain } = additions as { readonly retry?: Fields; readonly onFailure?: Fields };
  const retryNames = 'maxAttempts backoff initialMs maxMs jitterPercent notRetriedExitCodes notRetriedErrors';
  return {
    task: taskOf(fieldsOf(task)),
    queue,
    labels,
    workerLabels,
    ...wishOf(placement),
    ...named('placementKey mode lostAfterMs startToCloseTimeoutMs killGraceMs maxLostAttempts', values.slice(5)),
    ...plain,
    ...(retry === undefined ? {} : { retry: named(retryNames, retry) }),
    ...(onFailure === undefined ? {} : { onFailure: specOf(onFailure) }),
  };
}

/**
 * Converts a job's placement from the format of version 0.1. It was stored either as the policy's name alone, or as the
 * array `[policy, ownPlacement, ...options]`.
 */
function wishOf(value: unknown): object {
  if (!Array.isArray(value)) return { placement: value };
  const [placement, own, ...options] = value as Fields;
  return {
    placement,
    ...(own === true ? { ownPlacement: true } : {}),
    ...(options.length === 0 ? {} : { placementOptions: named(OPTIONS, options) }),
  };
}

const OPTIONS = 'choices loadFactorPercent spreadLabel';

/** Converts a queue's default placement from the format of version 0.1. */
export function placementOf(value: unknown): object | undefined {
  if (value === null) return undefined;
  const [policy, ...options] = fieldsOf(value);
  return options.length === 0 ? { policy } : { policy, options: named(OPTIONS, options) };
}

function taskOf([kind, ...values]: Fields): object {
  switch (kind) {
    case 'exec': {
      const [limits] = values.slice(6);
      const task = { kind, ...named('command args env cwd stdin user', values) };
      return limits === undefined ? task : { ...task, limits: limitsOf(fieldsOf(limits)) };
    }
    case 'http': {
      const task = named('method url headers body expectedStatuses requestTimeoutMs maxRedirects', values);
      const ranges = fieldsOf(task.expectedStatuses).map((range) => named('from to', fieldsOf(range)));
      return { kind, ...task, expectedStatuses: ranges };
    }
    default:
      return { kind, ...named('handler payload', values) };
  }
}

function limitsOf(values: Fields): object {
  const limits = named('umask ulimits memoryMaxBytes cpuMaxPercent pidsMax policy', values);
  return { ...limits, ulimits: fieldsOf(limits.ulimits).map((ulimit) => named('name soft hard', fieldsOf(ulimit))) };
}

export function decisionOf(value: unknown): object {
  return named('origin outcome reason fromMs throughMs count jobId decidedAtMs', fieldsOf(value));
}
