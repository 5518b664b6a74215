import { named, partsOf } from './positions.js';
import type { Parts } from './positions.js';

/** The parts of a job, and what of it was written only where it was not as usual. */
export function jobOf(jobId: string, parts: Parts): object {
  const names =
    'state revision submittedAtMs finishedAtMs finishedOrder cancelRequested cancelReason lostAttempts principal';
  const { finishedOrder, ...job } = named(names, parts);
  const [spec, attempts, drainedAttempts = 0, failedAttempts, waitReason, waitsUntilMs, retriedAtMs, firing] =
    parts.slice(9);
  const [scheduleId, nominalMs, origin, terminated] = partsOf(firing);
  return {
    ...job,
    jobId,
    drainedAttempts,
    spec: specOf(partsOf(spec)),
    attempts: partsOf(attempts).map((attempt) => attemptOf(partsOf(attempt))),
    ...(finishedOrder === 0 ? {} : { finishedOrder }),
    ...(typeof failedAttempts === 'number' && failedAttempts > 0 ? { failedAttempts } : {}),
    ...(typeof waitReason === 'string' ? { waitReason, waitsUntilMs } : {}),
    ...(typeof retriedAtMs === 'number' && retriedAtMs > 0 ? { retriedAtMs } : {}),
    ...(firing === undefined ? {} : { firing: { scheduleId, nominalMs, origin } }),
    ...(terminated === true ? { terminated } : {}),
  };
}

function attemptOf(parts: Parts): object {
  const [, generation, counter] = parts;
  const [end, evicting] = parts.slice(9);
  const names = 'attempt generation counter workerId workerIncarnation state assignedAtMs startedAtMs finishedAtMs';
  const { generation: _, counter: __, ...attempt } = named(names, parts);
  return {
    ...attempt,
    fencingToken: { generation, counter },
    ...(end === null
      ? {}
      : {
          end: {
            ...named('exitCode signal message result stdoutTail stderrTail errorType', partsOf(end)),
            outcome: attempt.state,
          },
        }),
    ...(evicting === true ? { evicting } : {}),
  };
}

export function specOf(parts: Parts): object {
  const [task, queue, labels, workerLabels, placement] = parts;
  const [additions = {}] = parts.slice(11);
  const { retry, onFailure, ...plain } = additions as { readonly retry?: Parts; readonly onFailure?: Parts };
  const retryNames = 'maxAttempts backoff initialMs maxMs jitterPercent notRetriedExitCodes notRetriedErrors';
  return {
    task: taskOf(partsOf(task)),
    queue,
    labels,
    workerLabels,
    ...wishOf(placement),
    ...named('placementKey mode lostAfterMs startToCloseTimeoutMs killGraceMs maxLostAttempts', parts.slice(5)),
    ...plain,
    ...(retry === undefined ? {} : { retry: named(retryNames, retry) }),
    ...(onFailure === undefined ? {} : { onFailure: specOf(onFailure) }),
  };
}

/** The policy; or with the job's own word; or with that and the options. */
function wishOf(value: unknown): object {
  if (!Array.isArray(value)) return { placement: value };
  const [placement, own, ...options] = value as Parts;
  return {
    placement,
    ...(own === true ? { ownPlacement: true } : {}),
    ...(options.length === 0 ? {} : { placementOptions: named(OPTIONS, options) }),
  };
}

const OPTIONS = 'choices loadFactorPercent spreadLabel';

/** Of a queue. */
export function placementOf(value: unknown): object | undefined {
  if (value === null) return undefined;
  const [policy, ...options] = partsOf(value);
  return options.length === 0 ? { policy } : { policy, options: named(OPTIONS, options) };
}

function taskOf([kind, ...parts]: Parts): object {
  switch (kind) {
    case 'exec': {
      const [limits] = parts.slice(6);
      const task = { kind, ...named('command args env cwd stdin user', parts) };
      return limits === undefined ? task : { ...task, limits: limitsOf(partsOf(limits)) };
    }
    case 'http': {
      const task = named('method url headers body expectedStatuses requestTimeoutMs maxRedirects', parts);
      const ranges = partsOf(task.expectedStatuses).map((range) => named('from to', partsOf(range)));
      return { kind, ...task, expectedStatuses: ranges };
    }
    default:
      return { kind, ...named('handler payload', parts) };
  }
}

function limitsOf(parts: Parts): object {
  const limits = named('umask ulimits memoryMaxBytes cpuMaxPercent pidsMax policy', parts);
  return { ...limits, ulimits: partsOf(limits.ulimits).map((ulimit) => named('name soft hard', partsOf(ulimit))) };
}

export function decisionOf(value: unknown): object {
  return named('origin outcome reason fromMs throughMs count jobId decidedAtMs', partsOf(value));
}
