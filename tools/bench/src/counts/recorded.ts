import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@synod/e2e';
import type { Row } from '../report.js';
import type { Summary } from './summary.js';

/** The own calls for each job with one coordinator, by workload and role. */
export type Recorded = Readonly<Record<string, number>>;

const RECORDED_FILE = 'tools/bench/src/counts/recorded.json';
const ALLOWED_RISE_PERCENT = 10;

const ADVICE =
  `That is over ${ALLOWED_RISE_PERCENT} % more than ${RECORDED_FILE} records. To find the new calls, run ` +
  '`npm run bench -- counts --coordinators 1 --by function --beside OTHER_CHECKOUT`. If they are worth their cost, run ' +
  '`npm run bench -- counts --coordinators 1 --record`, and say in the commit what users get for them.';

export function readRecorded(): Recorded {
  return JSON.parse(readFileSync(join(ROOT, RECORDED_FILE), 'utf8')) as Recorded;
}

export function record(summaries: ReadonlyMap<string, Summary>): void {
  const counts = Object.fromEntries([...summaries].map(([name, { ownCalls }]) => [name, Math.round(ownCalls)]));
  writeFileSync(join(ROOT, RECORDED_FILE), `${JSON.stringify(counts, undefined, 2)}\n`);
}

/** The fields that make a row fail the run if it is too far above its recorded count. */
export function boundOf(recorded: Recorded, name: string): Pick<Row, 'atMost' | 'advice' | 'note'> {
  const calls = recorded[name];
  if (calls === undefined) throw new Error(`${RECORDED_FILE} has no count for "${name}": run again with --record`);
  return { atMost: (calls * (100 + ALLOWED_RISE_PERCENT)) / 100, advice: ADVICE, note: `recorded: ${calls}` };
}
