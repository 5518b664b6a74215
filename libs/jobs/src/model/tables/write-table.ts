import { added, count, flag, optional, text, texts } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { storedReply } from '../commands/replies.js';
import { execution } from '../records/cluster/write-try.js';
import { KeyedRows } from '../rows/keyed-rows.js';
import type { KeyedRow } from '../rows/keyed-rows.js';
import type { RowTable } from '../rows/rows.js';

export const rememberedWrite = record({
  order: count,
  key: text,
  /** The slot in which the write was first remembered. */
  slot: count,
  /** Tries with a lower number are refused. */
  lowestTry: count,
  tookEffect: flag,
  /** Unless the write is resumable, the execution that has had an effect, and the reply to its first such command. */
  effect: optional(record({ execution, reply: storedReply })),
  /** How many jobs a bulk action has changed. */
  changedJobs: added(count, 'changedJobs'),
  /** Set in a row that is a page of those jobs' ids. */
  jobIds: added(texts, 'jobIds'),
});
export type RememberedWrite = ValueOf<typeof rememberedWrite>;

/** The writes that the cluster remembers, oldest first. */
export class WriteTable extends KeyedRows<string, RememberedWrite> {
  /** The total length of the stored answers. */
  answerLength = 0;
  /** The order of the newest write, or 0. A checkpoint doesn't store it, so it must follow from the writes. */
  lastOrder = 0;

  constructor(rows: RowTable<KeyedRow<RememberedWrite>>) {
    super(rows, ({ key }) => key);
  }

  override set(write: RememberedWrite): void {
    this.answerLength -= answerLengthOf(this.get(write.key));
    super.set(write);
    this.count(write);
  }

  override delete(write: RememberedWrite): void {
    this.answerLength -= answerLengthOf(this.get(write.key));
    super.delete(write);
    if (this.size === 0) this.lastOrder = 0;
  }

  override restore(write: RememberedWrite): KeyedRow<RememberedWrite> | undefined {
    this.count(write);
    return super.restore(write);
  }

  private count(write: RememberedWrite): void {
    this.answerLength += answerLengthOf(write);
    this.lastOrder = Math.max(this.lastOrder, write.order);
  }
}

function answerLengthOf(write: RememberedWrite | undefined): number {
  return write?.effect?.execution.answer?.length ?? write?.jobIds?.join('').length ?? 0;
}
