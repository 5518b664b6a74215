import { setTimeout as sleep } from 'node:timers/promises';
import { SynodClient } from '@synod/client';
import pg from 'pg';
import { relayNext } from './outbox.ts';

const POLL_INTERVAL_MS = 200;

const synod = new SynodClient();
const database = new pg.Client();
await database.connect();

while (true) {
  if (!(await relayNext(database, synod))) await sleep(POLL_INTERVAL_MS);
}
