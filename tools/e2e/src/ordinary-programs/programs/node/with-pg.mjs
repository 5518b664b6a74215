import pg from 'pg';
import { quantityHandler } from './shop.mjs';

const QUERY = 'select $1::integer as quantity';

// A pool connects on demand, so even this one opens its connections during jobs.
const pool = new pg.Pool();
let lazyPool;

export const pgHandlers = [
  quantityHandler('pg.poolAtImport', async (text) => (await pool.query(QUERY, [text])).rows[0].quantity),

  quantityHandler('pg.lazyPool', async (text) => {
    lazyPool ??= new pg.Pool();
    const client = await lazyPool.connect();
    try {
      await client.query('begin');
      const { rows } = await client.query(QUERY, [text]);
      await client.query('commit');
      return rows[0].quantity;
    } catch (error) {
      await client.query('rollback');
      throw error;
    } finally {
      client.release();
    }
  }),
];

export function closePools() {
  return Promise.all([pool.end(), lazyPool?.end()]);
}
