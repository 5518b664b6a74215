// Enqueues a job for each order in the JSON argument, each in a transaction of its own.
import { defineHandler } from '@synod/client';
import pg from 'pg';
import { enqueue } from './outbox.ts';

const receipt = defineHandler('receipt', { startToCloseTimeoutMs: 90_500, runAtMs: Date.UTC(2100, 0, 1) });
const connection = new pg.Client();
await connection.connect();

for (const { id, queue, rollBack } of JSON.parse(process.argv[2])) {
  await connection.query('BEGIN');
  await enqueue(connection, receipt.job({ order: id, note: 'thé\0茶' }, { queue }));
  // A test holds this lock to delay the commit.
  await connection.query('SELECT pg_advisory_xact_lock($1)', [id]);
  await connection.query(rollBack ? 'ROLLBACK' : 'COMMIT');
}
await connection.end();
