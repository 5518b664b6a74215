import { JOBS_TOO_LARGE, type WireJournalAnswer } from '@synod/wire';
import { blockKeyOr } from '../../limit-keys/default-key.js';
import { submitWithMiddleware } from '../../middleware/submissions.js';
import { detachSurplus, movableBytes } from '../../stored-values/surplus-payloads.js';
import type { HandlerJob, JobSpec } from '../../types.js';
import { fingerprintsOf, inStoredOrder, matchJobs, type CallMatch } from './call-matching.js';
import type { StoredEntry } from './entry-names.js';
import type { EntryWrite } from './host.js';
import type { RunState } from './run-state.js';
import type { WaitRunner } from './wait-runner.js';
import { callOf, callResults, checkCalledJobs, type PreparedCall } from './waits.js';

interface Call {
  readonly method: 'call' | 'callAll' | 'start';
  readonly name: string;
  readonly stored: StoredEntry | undefined;
  readonly jobs: readonly HandlerJob[];
}

export interface CheckedCall {
  readonly match: CallMatch;
  /** Sends the write that creates the jobs, inside the submit middleware and after the upload of large payloads. */
  readonly send: () => Promise<WireJournalAnswer | undefined>;
}

/** Performs `call` or `callAll`. Resolves with the results in the order of `jobs`. */
export async function callJobs(run: RunState, waits: WaitRunner, call: Call): Promise<unknown[]> {
  const { match, send } = checkCall(run, call);
  if (call.jobs.length === 0) return [];
  const entry = await waits.perform({ name: call.name, stored: call.stored, start: send });
  return callResults({ ...entry, children: match.storedIndexes.flatMap((index) => entry.children[index] ?? []) });
}

/** Checks a call's jobs, and compares them with the recorded ones. */
export function checkCall(run: RunState, { method, name, stored, jobs }: Call): CheckedCall {
  run.checked(() => checkCalledJobs(name, jobs, stored?.entry));
  const isList = method === 'callAll';
  const { submitMiddleware, hasStore } = run.host;
  const listed = fingerprintsOf(jobs, stored?.entry.children ?? []);
  const match = matchJobs(listed, stored?.entry.children ?? []);
  if (match.newJobIndex !== undefined) {
    run.fail(
      `"${name}" was recorded without the job at index ${match.newJobIndex}, which would get another job's result: build the list from the payload and the results of steps`,
    );
  }
  if (match.changedJobs > 0) {
    run.host.warn(
      `the call "${name}" differs from its record in the handler, payload or options of ${match.changedJobs} of its ${jobs.length} jobs, which get the results of the recorded jobs: compute what varies in a step`,
    );
  }
  const specs = inStoredOrder(jobs, match);
  const fingerprints = inStoredOrder(listed, match);
  // The fingerprints leave this key out, so that a replay matches whatever key the call was recorded with.
  const limitKey = blockKeyOr(run.host.inheritedLimitKey);

  /** The write that the cluster has accepted. */
  let accepted: EntryWrite | undefined;

  function send(given: readonly JobSpec[]): Promise<WireJournalAnswer | undefined> {
    return write(run.checked(() => callOf(name, given, { isList, hasStore, limitKey })));
  }

  async function write({ call, payloads }: PreparedCall): Promise<WireJournalAnswer | undefined> {
    const sent = call.specs ?? [];
    const hasSurplus = ({ outcome, reason }: WireJournalAnswer): boolean =>
      outcome === 'JOURNAL_OUTCOME_REFUSED' && hasStore && reason === JOBS_TOO_LARGE && movableBytes(sent) > 0;
    if (payloads.length > 0) await upload(payloads);
    const written = { ...call, fingerprints };
    const entryWrite = method === 'start' ? { name, start: written } : { name, call: written };
    const answer = await run.send(entryWrite, hasSurplus);
    if (answer?.outcome === 'JOURNAL_OUTCOME_ACCEPTED') accepted = entryWrite;
    return answer !== undefined && hasSurplus(answer) ? write({ call, payloads: detachSurplus(sent) }) : answer;
  }

  async function upload(payloads: readonly Uint8Array[]): Promise<void> {
    const what = `a payload of the call "${name}"`;
    await run.transfer((store) => store.write(what, payloads));
    run.haltUnlessActive();
  }

  function start(): Promise<WireJournalAnswer | undefined> {
    // A repeated write only asks whether the call is over.
    if (accepted !== undefined) return run.send(accepted);
    if (submitMiddleware === undefined) return send(specs);
    // The jobs are checked first, so that the middleware never sees a misuse.
    run.checked(() => callOf(name, specs, { isList, hasStore, limitKey }));
    return submitWithMiddleware(submitMiddleware, { specs, send, jobIdsOf });
  }

  return { match, send: start };
}

function jobIdsOf(answer: WireJournalAnswer | undefined): string[] {
  return answer?.entry?.children.map(({ jobId }) => jobId) ?? [];
}
