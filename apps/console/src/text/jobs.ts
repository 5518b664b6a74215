import { outcomePhaseOf, turnPhaseOf } from '@synod/wire/display';
import type { Attempt, AwaitedRun, Job, JobSpec } from '../api/types.js';
import { allStepsOf } from '../workflow/definition-steps.js';
import { counted, spaced } from './format.js';

const SHOWN_HASH_DIGITS = 12;

/** A one-line description of what a job runs. Commands are quoted so that they can be pasted into a shell. */
export function taskOf(spec: JobSpec | undefined): string {
  if (spec?.workflow) return `workflow ${spec.labels['name'] ?? ''}`.trim();
  if (spec?.wait?.schedule) return `wait for the schedule ${spec.wait.schedule}`;
  if (spec?.wait) return spec.wait.prompt ? `wait: ${spec.wait.prompt}` : 'wait';
  if (spec?.http) return `${spec.http.method || 'GET'} ${spec.http.url}`;
  if (!spec?.exec) return spec?.handler?.handler ?? '';
  const { command, script, args, image } = spec.exec;
  if (script) return script;
  if (!command && image) return `image ${[image, ...args].map(quoted).join(' ')}`;
  return shellLineOf(spec) ?? [command, ...args].map(quoted).join(' ');
}

/** Describes the distinct bundles of a command, or of a workflow's steps. Empty if there are none. */
export function filesOf(spec: JobSpec | undefined): string {
  const bundles = spec?.exec?.files ?? allStepsOf(spec).flatMap(({ job }) => job?.exec?.files ?? []);
  const texts = bundles.map(({ sha256, paths }) => {
    const id = `bundle ${sha256.slice(0, SHOWN_HASH_DIGITS)}`;
    return paths.length === 0 ? id : `${paths.map(quoted).join(' ')} (${id})`;
  });
  return [...new Set(texts)].join(', ');
}

/** Lists the secrets that a job or its steps refer to, such as `PGPASSWORD from cluster:db`. Empty if there are none. */
export function secretsOf(spec: JobSpec | undefined): string {
  const jobs = [spec, ...allStepsOf(spec).map(({ job }) => job)];
  const references = jobs.flatMap((job) => Object.entries((job?.exec ?? job?.http)?.secrets ?? {}));
  return [...new Set(references.map(([target, secret]) => `${target} from ${secret}`))].join(', ');
}

/** The facts about a command's container, or the distinct images of a workflow's steps. Unset facts are empty. */
export function containerFacts(spec: JobSpec | undefined): Readonly<Record<string, string | undefined>> {
  const exec = spec?.exec;
  const images = allStepsOf(spec).flatMap(({ job }) => job?.exec?.image || []);
  return {
    Image: exec?.image ?? [...new Set(images)].join(', '),
    Pull: exec?.pull,
    Mounts: exec?.mounts
      .map(({ source, target, readOnly }) => `${source}:${target}${readOnly ? ':ro' : ''}`)
      .join(', '),
    Network: exec?.network,
    'Pod template': exec?.podTemplate,
  };
}

/** Returns LINE if the job's command is `sh -c LINE`, or the same with another shell. */
export function shellLineOf(spec: JobSpec | undefined): string | undefined {
  const { command = '', args = [] } = spec?.exec ?? {};
  return /(^|\/)(ba|da|z)?sh$/.test(command) && args.length === 2 && args[0] === '-c' ? args[1] : undefined;
}

function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

export function hasEnded({ state = 'waiting' }: Pick<Job, 'state'>): boolean {
  return ['succeeded', 'failed', 'cancelled', 'expired'].includes(state);
}

interface Outcome {
  readonly state?: string | undefined;
  readonly allowedFailures?: number | undefined;
  readonly expectedError?: boolean | undefined;
  readonly turn?: string | undefined;
}

/**
 * The state of a run or a step for display. It tells a success with allowed failures from a plain one, and a run that
 * has given up its turn from one that works.
 */
export function detailedState({ state, allowedFailures, expectedError, turn }: Outcome): string | undefined {
  return turnPhaseOf(state, turn) ?? outcomePhaseOf({ state, allowedFailures, expectedError });
}

/** Describes how an attempt ended. Returns an empty string while it is still running. */
export function endOf({ state, exitCode, signal, errorType, message, finishedAtMs }: Attempt): string {
  if (finishedAtMs === undefined) return '';
  const status = exitCode === undefined ? signal || errorType : `exit status ${exitCode}`;
  const saysIt = message.includes(exitCode === undefined ? status : `status ${exitCode}`);
  return [saysIt ? '' : status, message].filter(Boolean).join(': ') || spaced(state ?? '');
}

/** Describes the reason for a job's outcome, such as its cancel reason or last exit status. */
export function outcomeOf({ state, cancelReason, attempts, parts }: Job): string {
  if (state === 'expired') return 'no worker started it in time';
  const last = attempts.at(-1);
  // A cancelled job's last attempt may have cleaned up, or have ended in a wait. Neither is why the job was cancelled.
  const isUnrelated = state === 'cancelled' && (last?.state === 'succeeded' || last?.state === 'snoozed');
  return cancelReason || parts?.failure || (last === undefined || isUnrelated ? '' : endOf(last));
}

/** Counts what has failed with `allowFailure`, such as `2 allowed failures`. Undefined if nothing has. */
export function allowedFailuresOf({ parts }: Job): string | undefined {
  return parts?.allowedFailures ? counted(parts.allowedFailures, 'allowed failure') : undefined;
}

/** Says that a run is outdated and why. Undefined if it isn't. */
export function outdatedOf({ outdated }: Pick<Job, 'outdated'>): string | undefined {
  return outdated && `outdated${outdated.replaced ? ' and replaced' : ''}: ${outdated.message}`;
}

/** The day that a step waits for, or its range of days. */
export function awaitedDaysOf({ date, firstDate, lastDate }: AwaitedRun): string {
  return firstDate === undefined ? date : `${firstDate} to ${lastDate}`;
}
