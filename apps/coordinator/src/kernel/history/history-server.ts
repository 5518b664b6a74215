import { sleep } from '@synod/base';
import type { Timers } from '@synod/base';
import { encodeJobRecords, unsignedFromWire } from '@synod/contracts';
import { rpcError } from '@synod/rpc';
import type { WireFetchHistoryRequest, WireFetchHistoryResponseInput } from '@synod/wire';
import type { History } from './history.js';

export interface HistoryServerModules {
  readonly history: Pick<History, 'find' | 'missing' | 'losses' | 'blocksFrom' | 'removals'>;
  readonly appliedSlot: () => number;
  readonly timers: Timers;
}

/**
 * The fields of a FetchHistory request that select which finished jobs to send: either one job by id, or all jobs from
 * a range of log slots.
 */
export type HistoryQuery = Pick<WireFetchHistoryRequest, 'jobId' | 'fromSlot' | 'fromPart' | 'throughSlot'> & {
  readonly acceptsFragments?: boolean;
};

/**
 * The target size of one response that carries finished jobs to another member. Even a response this small can take
 * several hundred disk reads. A larger one would stall this coordinator, which may be the leader.
 */
const MAX_RESPONSE_BYTES = 128 * 1024;
/** The pause between two response messages, which leaves this coordinator time for other work. */
const RESPONSE_INTERVAL_MS = 3;

/**
 * Streams part of this coordinator's job history to a member that is missing it. Throws HISTORY_INCOMPLETE unless this
 * coordinator has the whole requested range. A partial answer would be harmful, because the member would never ask for
 * the rest. A request for a single job succeeds whenever that job is stored here.
 */
export async function* serveHistory(
  { history, appliedSlot, timers }: HistoryServerModules,
  request: HistoryQuery,
): AsyncGenerator<WireFetchHistoryResponseInput> {
  const { jobId, fromPart } = request;
  const askedThrough = unsignedFromWire(request.throughSlot, 'through_slot');
  if (jobId !== '') {
    const record = history.find(jobId);
    if (record !== undefined) yield { blocks: [{ records: encodeJobRecords([record]) }] };
    else if (history.missing !== undefined || appliedSlot() < askedThrough) throw incomplete();
    return;
  }
  let from = { slot: unsignedFromWire(request.fromSlot, 'from_slot'), part: fromPart };
  const { losses } = history;
  const hasLosses = losses !== undefined && losses.fromSlot <= askedThrough && losses.throughSlot >= from.slot;
  const common = { ...(hasLosses && { lostJobs: String(losses.jobs) }), sendsRemovals: true };
  for (;;) {
    const { missing } = history;
    const lacksSome = missing !== undefined && missing.from.slot <= askedThrough && missing.throughSlot >= from.slot;
    if (lacksSome || appliedSlot() < askedThrough) throw incomplete();
    const blocks = history.blocksFrom(from, askedThrough, MAX_RESPONSE_BYTES);
    const last = blocks.at(-1);
    if (last === undefined) {
      // The removals come last, so that they cover the jobs that were dropped during the transfer.
      yield { ...common, removals: history.removals(askedThrough) };
      return;
    }
    yield { blocks: blocks.map(({ slot, part, records }) => ({ slot: String(slot), part, records })), ...common };
    from = { slot: last.slot, part: last.part + 1 };
    await sleep(timers, RESPONSE_INTERVAL_MS);
  }
}

function incomplete(): Error {
  return rpcError(
    'FAILED_PRECONDITION',
    'HISTORY_INCOMPLETE',
    'The history of this coordinator is incomplete too: ask another one.',
  );
}
