import { awaitedEntry } from './journal-phase.js';
import { selectWonBy } from './selects.js';
import type { ShownCalledJob, ShownEntry, ShownJob } from './shown-job.js';

interface Signal {
  readonly rejected: boolean;
  readonly principal: string;
  readonly sender: string;
  readonly reason: string;
}

/** Names the wait that a job is suspended on, such as `waits for the signal approve`. */
export function suspensionText({ kind, name, calls }: ShownEntry): string {
  if (kind === 'sleep') return `sleeps in ${name}`;
  if (kind === 'step') return `waits to retry the step ${name}`;
  if (kind === 'receive') return `waits for a message in ${name}`;
  if (kind === 'select') return `waits in the select ${name}`;
  if (kind === 'cancelCall') return `cancels the call ${calls?.[0]}`;
  return `waits for the ${kind === 'signal' ? 'signal' : 'call'} ${name}`;
}

/** Says which messages a `receive` takes, such as `a message with the topic add or pay`. */
export function awaitedMessageText({ topics = [] }: ShownEntry): string {
  return `a message with ${topics.length === 0 ? 'any topic' : `the topic ${topics.join(' or ')}`}`;
}

/** Says what follows from an entry's error. Undefined if the journal doesn't tell. */
export function consequenceText(job: ShownJob, entry: ShownEntry): string | undefined {
  const { kind, state, tries, caught, cancelled } = entry;
  const rerun = job.finishedAtMs === undefined ? 'the next attempt' : 'a retry of the job';
  if (state === 'interrupted') return `${rerun} runs this step again`;
  // The error of a step without a retry policy is only stored as final once the handler has gone on.
  const isPlainStep = kind === 'step' && tries === undefined && !cancelled;
  return state === 'failed' && (caught || isPlainStep) ? 'the handler caught this error and went on' : undefined;
}

/** Says why a signal has not been used. A misspelt name is kept like an early signal, so the user has to notice it. */
export function keptSignalText(job: ShownJob, name: string): string {
  const won = selectWonBy(job, name);
  if (won !== undefined) return `it won ${won.name}, and stays given`;
  const isListed = job.journal?.entries.some(({ signals = [] }) => signals.includes(name));
  if (isListed) return 'it came too late for its select, and stays given';
  if (job.finishedAtMs !== undefined) return 'not used: the handler never waited for this signal';
  const awaited = awaitedEntry(job);
  const signals = awaited?.kind === 'signal' ? [awaited.name] : (awaited?.signals ?? []);
  return signals.length > 0
    ? `not used so far: the handler waits for the signal ${signals.join(' or ')}`
    : 'kept until the handler waits for it';
}

/** Says what a signal decided and who gave it, such as `approved by anna: looks good`. */
export function signalText({ rejected, principal, sender, reason }: Signal): string {
  const who = [principal, sender].filter(Boolean).join(', ');
  return `${rejected ? 'rejected' : 'approved'}${who && ` by ${who}`}${reason && `: ${reason}`}`;
}

export function errorText({ type, message }: { readonly type: string; readonly message: string }): string {
  return [type, message].filter(Boolean).join(': ');
}

/** Orders a call's jobs for display: those that failed, those that are unfinished, and then the others. */
export function byUrgency<Job extends ShownCalledJob>(children: readonly Job[]): Job[] {
  const failed = children.filter(({ error }) => error);
  const others = children.filter(({ error }) => !error);
  return [...failed, ...others.filter(({ state }) => !state), ...others.filter(({ state }) => state)];
}
