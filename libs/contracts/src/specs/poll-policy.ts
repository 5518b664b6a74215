import { notYetStatuses } from '@synod/jobs';
import type { HttpTask, JobSpec, PollPolicy } from '@synod/jobs';
import { DELAY_MAX_MS, POLL_EVERY_DEFAULT_MS, POLL_STATUSES_MAX, POLL_TIMEOUT_DEFAULT_MS } from '@synod/wire';
import { integer, messageReader, sortedSet, span, whenSet } from '../validation/reader.js';
import type { Rule } from '../validation/reader.js';
import type { Violations } from '../validation/violations.js';

/** An agent reports these exit statuses for a command that it can't find or start, as a shell does. */
const NOT_STARTED_STATUSES: readonly number[] = [126, 127];

const positiveSpan: Rule<number> = (value, violations, prefix, field) => {
  if (Number(value) === 0) violations.add(prefix, field, 'must be longer than 0: leave it out for the default');
  return span(DELAY_MAX_MS)(value, violations, prefix, field);
};

const readFields = messageReader<Partial<PollPolicy> & Pick<PollPolicy, 'notYet'>>('PollPolicy', {
  everyMs: whenSet(positiveSpan, undefined),
  timeoutMs: whenSet(positiveSpan, undefined),
  notYet: sortedSet(POLL_STATUSES_MAX, integer({ min: 0, max: 2 ** 32 - 1 }), (left, right) => left - right),
});

export function readPollPolicy(wire: object, prefix: string, violations: Violations): PollPolicy {
  const { everyMs, timeoutMs = POLL_TIMEOUT_DEFAULT_MS, notYet } = readFields(wire, prefix, violations);
  if (everyMs !== undefined && timeoutMs > 0 && everyMs > timeoutMs) {
    violations.add(
      prefix,
      'every_ms',
      "is longer than the poll's timeout (1d unless it is set): shorten it, or raise the timeout",
    );
  }
  return { everyMs: everyMs ?? Math.min(POLL_EVERY_DEFAULT_MS, timeoutMs), timeoutMs, notYet };
}

/** Checks that the `poll` of a command or a request suits its settings. `OPTION_RULES` covers the other tasks. */
export function checkPoll({ poll, task, mode, retry }: JobSpec, prefix: string, violations: Violations): void {
  if (poll === undefined) return;
  if (task.kind !== 'exec' && task.kind !== 'http') return;
  if (mode === 'atMostOnce') {
    const advice = 'poll in one step, and do the work in the next';
    violations.add(prefix, 'poll', `asks to run the job again, which mode AT_MOST_ONCE forbids: ${advice}`);
  }
  const statuses = notYetStatuses(poll, task.kind);
  const problem =
    task.kind === 'http' ? responseProblem(statuses, task) : exitProblem(statuses, retry?.notRetriedExitCodes ?? []);
  if (problem !== undefined) violations.add(prefix, 'poll.not_yet', problem);
}

function exitProblem(statuses: readonly number[], finalStatuses: readonly number[]): string | undefined {
  for (const status of statuses) {
    if (status < 1 || status > 255) return `has ${status}, but a command fails with an exit status from 1 to 255`;
    if (NOT_STARTED_STATUSES.includes(status)) {
      return `has ${status}, which means that the command could not be started: choose another exit status`;
    }
    if (finalStatuses.includes(status)) {
      return `takes exit status ${status} as "not yet", but the retry policy lists it as final: keep one of the two`;
    }
  }
  return undefined;
}

function responseProblem(statuses: readonly number[], { expectedStatuses }: HttpTask): string | undefined {
  const invalid = statuses.find((status) => status < 100 || status > 599);
  if (invalid !== undefined) return `has ${invalid}, but a response has an HTTP status from 100 to 599`;
  // "Not yet" may take single statuses out of a range of successes, such as 202 out of 200 to 299.
  const covered = expectedStatuses.find(
    ({ from, to }) => statuses.filter((status) => status >= from && status <= to).length > to - from,
  );
  if (covered === undefined) return undefined;
  return `takes HTTP status ${covered.from} as "not yet", but the request expects it as a success: list other statuses`;
}
