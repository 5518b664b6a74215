import { writeOne } from '@synod/jobs';
import type { StateRecord } from '@synod/jobs';
import {
  checkpointKey,
  COUNTERS_KEY,
  JOB_ROWS,
  KEY_ROWS,
  NODE_ROWS,
  QUEUE_ROWS,
  SCHEDULE_ROWS,
  SESSION_ROWS,
  stateCounters,
  WORKER_ROWS,
} from '@synod/jobs/rows';
import type { RowKind, SessionRow, StateCounters } from '@synod/jobs/rows';
import { replyOf } from './replies.js';
import { decisionOf, jobOf, placementOf, specOf } from './jobs.js';
import { named, fieldsOf } from './positions.js';
import type { Fields } from './positions.js';

/**
 * Converts a checkpoint of the first release (0.1) to the current format. That release stored each job, worker and so
 * on as a separate record with positional fields. Records may arrive in any order and must be from one slot. Nothing is
 * validated here, because the restore validates the result.
 */
export class RecordConverter {
  private readonly pages = new Pages();
  private readonly sessions = new Map<string, SessionRow>();
  private readonly replies: { readonly nodeId: string; readonly sequence: number; readonly values: Fields }[] = [];

  /**
   * Adds one record of a checkpoint in the 0.1 format. Returns the records in the current format that are complete as a
   * result.
   */
  add({ key, value }: StateRecord): readonly StateRecord[] {
    const { pages } = this;
    const values = fieldsOf(value);
    const id = key.slice(2);
    switch (key.slice(0, 2)) {
      case COUNTERS_KEY:
        return [{ key, value: writeOne(stateCounters, countersOf(values)) }];
      case 'j/':
        return pages.add(JOB_ROWS, jobOf(id, values));
      case 'k/':
        return pages.add(KEY_ROWS, keyOf(id, values));
      case 'n/': {
        const node = named('kind address incarnation labels capacity version ttlMs', values);
        return pages.add(NODE_ROWS, { node: { ...node, nodeId: id }, registeredOrder: values[7] });
      }
      case 'q/':
        return pages.add(QUEUE_ROWS, queueOf(id, values));
      case 'r/': {
        const slash = id.lastIndexOf('/');
        this.replies.push({ nodeId: id.slice(0, slash), sequence: Number.parseInt(id.slice(slash + 1), 32), values });
        return [];
      }
      case 's/': {
        const session = named('incarnation forgottenBelow lastUsedSlot', values) as unknown as SessionRow;
        this.sessions.set(id, { ...session, nodeId: id, replies: [] });
        return [];
      }
      case 't/':
        return pages.add(SCHEDULE_ROWS, scheduleOf(id, values));
      case 'w/':
        return pages.add(WORKER_ROWS, workerOf(id, values));
      default:
        return [{ key, value }];
    }
  }

  /**
   * Finishes the conversion. Call this after all records in the 0.1 format have been passed to `add`. Returns the
   * converted records that `add` has not returned yet.
   */
  finish(): readonly StateRecord[] {
    this.replies.sort((left, right) => left.sequence - right.sequence);
    for (const { nodeId, sequence, values } of this.replies) {
      const session = this.sessions.get(nodeId);
      if (session !== undefined) (session.replies as unknown[]).push({ sequence, reply: replyOf(values.slice(1)) });
    }
    const sessions = [...this.sessions.values()].flatMap((session) => this.pages.add(SESSION_ROWS, session));
    return [...sessions, ...this.pages.rest()];
  }
}

/**
 * Collects converted items, such as jobs or workers, into pages. A page is one record of the current checkpoint format,
 * and holds several items of the same kind.
 */
class Pages {
  private readonly open = new Map<RowKind<unknown, unknown>, unknown[]>();
  private number = 0;

  add<Entry, Value>(kind: RowKind<Entry, Value>, row: object): readonly StateRecord[] {
    const of = kind as unknown as RowKind<unknown, unknown>;
    const rows = this.open.get(of) ?? [];
    this.open.set(of, rows);
    rows.push(row);
    return rows.length === kind.rowsPerPage ? [this.close(of, rows)] : [];
  }

  rest(): readonly StateRecord[] {
    return [...this.open].map(([kind, rows]) => this.close(kind, rows));
  }

  private close(kind: RowKind<unknown, unknown>, rows: readonly unknown[]): StateRecord {
    this.open.delete(kind);
    this.number += 1;
    return { key: checkpointKey(kind.letter, this.number), value: [rows.length, kind.shape.write(rows)] };
  }
}

function countersOf(values: Fields): StateCounters {
  const names = 'slot groupId generation timeMs tokenCounter orderCounter featureLevel';
  return { ...(named(names, values) as unknown as StateCounters), leftSucceeded: 0, leftCancelled: 0 };
}

/**
 * Converts an idempotency key to the current format. The key's stored hash of the job specs is unusable, because
 * release 0.1 hashed differently. So the hash is set to 0, which matches any submission with the same number of jobs.
 */
function keyOf(order: string, values: Fields): object {
  const key = named('key specsHashA specsHashB slot firstIndex count atMs lifetimeMs', values);
  return { ...key, specsHashA: 0, specsHashB: 0, order: Number.parseInt(order, 32) };
}

function queueOf(queue: string, values: Fields): object {
  const [paused, pauseReason, revision, maxRunning, maxRunningPerKey, limits, placement, lostAfterMs] = values;
  const [, , , units, atMs] = limits === null ? [undefined, undefined, undefined, 0, 0] : fieldsOf(limits);
  const rate = limits === null ? undefined : named('tokens perMs burst', fieldsOf(limits));
  const settings = { maxRunning, maxRunningPerKey, lostAfterMs, rate, placement: placementOf(placement) };
  return { queue, paused, pauseReason, revision, settings, bucket: { units, atMs } };
}

function scheduleOf(scheduleId: string, values: Fields): object {
  const [rules, job, revision, paused, pauseReason, createdAtMs, changedAtMs, principal, decidedThroughMs] = values;
  const [counts, ledger] = values.slice(9);
  const set = { scheduleId, revision, paused, pauseReason, createdAtMs, changedAtMs, principal, decidedThroughMs };
  return {
    ...set,
    job: specOf(fieldsOf(job)),
    rules: named('timing overlap catchUp catchUpWindowMs jitterMs startAtMs endAtMs', fieldsOf(rules)),
    counts: named('fired caughtUp skipped missed', fieldsOf(counts)),
    ledger: fieldsOf(ledger).map(decisionOf),
  };
}

function workerOf(workerId: string, values: Fields): object {
  const description = named('incarnation labels capacity runsExec handlers version host', values);
  const [runsHttp, ...scheduled] = values.slice(11);
  return {
    description: { ...description, workerId, ...(runsHttp === true ? { runsHttp } : {}) },
    ...named('state coordinatorId registeredAtMs offlineOrder', values.slice(7)),
    scheduled: { ...ACTIVE, ...named('scheduling evictAtMs incarnation reason', scheduled) },
  };
}

const ACTIVE = { scheduling: 'active', reason: '' };
