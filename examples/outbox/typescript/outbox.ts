import type { HandlerJob, SynodClient } from '@synod/client';

const HOUR_MS = 3_600_000;
const KEY_LIFETIME_MS = 7 * 24 * HOUR_MS;
/** An older row may have a job whose key the cluster has forgotten. The hour allows for a slow submission. */
const MAX_AGE_MS = KEY_LIFETIME_MS - HOUR_MS;

/** Takes the next due row and postpones it, so that the row is tried again unless this relay deletes it. */
const CLAIM_ROW = `
  UPDATE outbox SET next_try_at = now() + interval '1 minute'
  WHERE id = (SELECT id FROM outbox WHERE next_try_at <= now() ORDER BY next_try_at LIMIT 1 FOR UPDATE SKIP LOCKED)
  RETURNING id, job, now() - created_at > $1 * interval '1 millisecond' AS "isTooOld"`;

interface ClaimedRow {
  readonly id: string;
  readonly job: HandlerJob;
  readonly isTooOld: boolean;
}

/** A connection to Postgres, such as a client of the package `pg`. */
export interface Connection {
  query(text: string, values: unknown[]): Promise<{ rows: unknown[] }>;
}

/** Stores a job for the relay. Pass the connection that has the open transaction, not a pool. */
export async function enqueue(transaction: Connection, job: HandlerJob): Promise<void> {
  await transaction.query('INSERT INTO outbox (job) VALUES ($1)', [JSON.stringify(job, refuseLossyValue)]);
}

function refuseLossyValue(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // A Buffer has already been converted in `value`, so the check reads the original.
  if (this[key] instanceof Uint8Array || (typeof value === 'number' && !Number.isFinite(value))) {
    throw new TypeError(`the outbox stores jobs as JSON, so "${key}" can't be bytes, NaN or infinite`);
  }
  return value;
}

/** Tries to submit one row. Resolves with false if no row is due. */
export async function relayNext(database: Connection, synod: SynodClient): Promise<boolean> {
  const { rows } = await database.query(CLAIM_ROW, [MAX_AGE_MS]);
  const row = rows[0] as ClaimedRow | undefined;
  if (row === undefined) return false;

  if (row.isTooOld) {
    console.error(`outbox row ${row.id} is too old to submit safely: check whether its job has run`);
    await database.query('UPDATE outbox SET next_try_at = NULL WHERE id = $1', [row.id]);
    return true;
  }

  try {
    await synod.submit(row.job, { idempotencyKey: row.id, idempotencyKeyLifetimeMs: KEY_LIFETIME_MS });
  } catch (error) {
    console.error(`outbox row ${row.id} will be tried again: ${String(error)}`);
    await database.query('UPDATE outbox SET last_error = $2 WHERE id = $1', [row.id, String(error)]);
    return true;
  }
  // If the relay dies here, the next try repeats the key, and the cluster creates no second job.
  await database.query('DELETE FROM outbox WHERE id = $1', [row.id]);
  return true;
}
