import { ALWAYS_INLINE_BYTES, JOURNAL_MAX_BYTES, JOURNAL_VALUE_MAX_BYTES } from '@synod/wire';
import type { WireJournalEntry, WireJournalErrorInput, WireStepOutcomeInput } from '@synod/wire';

/** Estimates how full a job's journal is, to decide which step results go to the value store. */
export class JournalSize {
  private readonly bytesByName = new Map<string, number>();
  private totalBytes = 0;

  constructor(journal: readonly WireJournalEntry[]) {
    for (const entry of journal) this.addEntry(entry);
  }

  /** Results fill only half of the journal, so that the other half has room for the references of all later steps. */
  keepsInline(resultBytes: number): boolean {
    if (resultBytes <= ALWAYS_INLINE_BYTES) return true;
    return resultBytes <= JOURNAL_VALUE_MAX_BYTES && this.totalBytes + resultBytes <= JOURNAL_MAX_BYTES / 2;
  }

  addStep(name: string, { value = '', valueRef, error }: WireStepOutcomeInput): void {
    this.set(name, (valueRef ? ALWAYS_INLINE_BYTES : Buffer.byteLength(value)) + errorBytes(error));
  }

  addEntry({ name, value, valueRef, error, prompt, children, messages }: WireJournalEntry): void {
    let bytes = (valueRef ? ALWAYS_INLINE_BYTES : 0) + Buffer.byteLength(value + prompt) + errorBytes(error);
    for (const child of children) bytes += Math.max(child.result.length, ALWAYS_INLINE_BYTES) + errorBytes(child.error);
    for (const { topic, data } of messages) bytes += Buffer.byteLength(topic + data);
    this.set(name, bytes);
  }

  private set(name: string, contentBytes: number): void {
    const bytes = Buffer.byteLength(name) + contentBytes;
    this.totalBytes += bytes - (this.bytesByName.get(name) ?? 0);
    this.bytesByName.set(name, bytes);
  }
}

function errorBytes(error: WireJournalErrorInput | null | undefined): number {
  return error ? Buffer.byteLength([error.type, error.message, error.details].join('')) : 0;
}
