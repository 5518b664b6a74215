import { Column } from '../../../collections/column.js';
import { HandleIndex } from '../../../collections/handle-index.js';
import { Handles, NO_HANDLE } from '../../../collections/handles.js';
import { SharedTexts } from '../../../collections/shared-texts.js';
import { added, count, orUndefined, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { hashOfWords, isSha256, wordsOfHash, WORDS_PER_HASH } from './hash-words.js';

const GRACES = ['none', 'untilUsed', 'always'] as const;

const valueObject = record({
  folder: text,
  objectId: count,
  sizeBytes: count,
  /** Who may name the value, oldest first, one on each line. See `uploaderKey`. */
  uploaders: text,
  /** When the value was uploaded or its uses changed last, by the clock of `JobsState.valueTimeMs`. */
  usedAtMs: count,
  /**
   * Whether the value stays for at least `VALUE_GRACE_MS`, because an uploader may be about to name it. After a single
   * upload, the first use ends that. After several, a use doesn't show that all uploaders are done.
   */
  grace: word(...GRACES),
  /** The encryption key, as 64 hexadecimal digits. Objects from before feature level 16 have none. */
  encryptionKey: added(text, 'encryptionKey'),
  /** Set if the object holds several values: where this value starts, and what the whole object takes from the budget. */
  shared: added(record({ offset: count, chargedBytes: count }), 'shared'),
});
/** The object that holds a value in the store. */
export type ValueObject = ValueOf<typeof valueObject>;

export const valueRow = record({
  sha256: text,
  /** How often unfinished jobs, dead letters, staged jobs, kept runs and schedules name the value. */
  uses: count,
  /**
   * Undefined if the value has expired, and a job that came back from the history names it without needing it. The uses
   * are counted all the same, because the value may be uploaded again.
   */
  object: orUndefined(valueObject),
});
export type ValueRow = ValueOf<typeof valueRow>;

/** The fields of values, in columns outside the JavaScript heap. */
export class ValueColumns {
  readonly folders = new SharedTexts();
  private readonly uploaderLists = new SharedTexts();
  private readonly handles = new Handles();
  private readonly hashWords = Array.from({ length: WORDS_PER_HASH }, () => new Column(Int32Array));
  private readonly uses = new Column(Float64Array);
  /** Is 0 for a value without an object, whose further columns mean nothing. */
  private readonly objectId = new Column(Float64Array);
  private readonly folder = new Column(Int32Array);
  private readonly sizeBytes = new Column(Float64Array);
  private readonly uploaders = new Column(Int32Array);
  private readonly usedAtMs = new Column(Float64Array);
  private readonly grace = new Column(Int32Array);
  private readonly isEncrypted = new Column(Int32Array);
  private readonly keyWords = Array.from({ length: WORDS_PER_HASH }, () => new Column(Int32Array));
  private readonly offset = new Column(Int32Array);
  /** Is 0 for a value that has an object of its own. */
  private readonly sharedChargedBytes = new Column(Int32Array);
  private readonly byHash = new HandleIndex((handle) => bucketHash(this.wordsOf(handle)));
  private readonly byObjectId = new HandleIndex((handle) => this.objectId.get(handle) | 0);

  /** No value has a higher handle. A lower handle that is not in use has no object. */
  get lastHandle(): number {
    return this.handles.last;
  }

  find(sha256: string): number | undefined {
    if (!isSha256(sha256)) return undefined;
    const words = wordsOfHash(sha256);
    for (let handle = this.byHash.first(bucketHash(words)); handle !== NO_HANDLE; handle = this.byHash.next(handle)) {
      if (this.wordsOf(handle).every((word, index) => word === words[index])) return handle;
    }
    return undefined;
  }

  /** Yields the handles of the values in an object, in no particular order. */
  *valuesIn(objectId: number): Generator<number, undefined> {
    const { byObjectId } = this;
    for (let handle = byObjectId.first(objectId | 0); handle !== NO_HANDLE; handle = byObjectId.next(handle)) {
      if (this.objectId.get(handle) === objectId) yield handle;
    }
  }

  /** Whether no other value lies in this value's object. */
  isAloneInObject(handle: number): boolean {
    for (const other of this.valuesIn(this.objectId.get(handle))) if (other !== handle) return false;
    return true;
  }

  /** Adds a value that has no uses and no object, and returns its handle. */
  add(sha256: string): number {
    const handle = this.handles.take();
    const words = wordsOfHash(sha256);
    this.hashWords.forEach((column, index) => column.set(handle, words[index] as number));
    this.byHash.add(handle);
    return handle;
  }

  remove(handle: number): void {
    this.write(handle, 0, undefined);
    this.byHash.remove(handle);
    this.handles.release(handle);
  }

  read(handle: number): ValueRow {
    return { sha256: hashOfWords(this.wordsOf(handle)), uses: this.usesOf(handle), object: this.objectOf(handle) };
  }

  usesOf(handle: number): number {
    return this.uses.get(handle);
  }

  objectOf(handle: number): ValueObject | undefined {
    const objectId = this.objectId.get(handle);
    if (objectId === 0) return undefined;
    const chargedBytes = this.sharedChargedBytes.get(handle);
    return {
      folder: this.folders.get(this.folder.get(handle)),
      objectId,
      sizeBytes: this.sizeBytes.get(handle),
      uploaders: this.uploaderLists.get(this.uploaders.get(handle)),
      usedAtMs: this.usedAtMs.get(handle),
      grace: GRACES[this.grace.get(handle)] as ValueObject['grace'],
      ...(this.isEncrypted.get(handle) === 1 && {
        encryptionKey: hashOfWords(this.keyWords.map((column) => column.get(handle))),
      }),
      ...(chargedBytes > 0 && { shared: { offset: this.offset.get(handle), chargedBytes } }),
    };
  }

  write(handle: number, uses: number, object: ValueObject | undefined): void {
    if (this.objectId.get(handle) !== 0) {
      this.byObjectId.remove(handle);
      this.folders.release(this.folder.get(handle));
      this.uploaderLists.release(this.uploaders.get(handle));
    }
    this.uses.set(handle, uses);
    this.objectId.set(handle, object?.objectId ?? 0);
    if (object === undefined) return;
    this.byObjectId.add(handle);
    this.folder.set(handle, this.folders.acquire(object.folder));
    this.sizeBytes.set(handle, object.sizeBytes);
    this.uploaders.set(handle, this.uploaderLists.acquire(object.uploaders));
    this.usedAtMs.set(handle, object.usedAtMs);
    this.grace.set(handle, GRACES.indexOf(object.grace));
    this.offset.set(handle, object.shared?.offset ?? 0);
    this.sharedChargedBytes.set(handle, object.shared?.chargedBytes ?? 0);
    this.isEncrypted.set(handle, Number(object.encryptionKey !== undefined));
    if (object.encryptionKey === undefined) return;
    const words = wordsOfHash(object.encryptionKey);
    this.keyWords.forEach((column, index) => column.set(handle, words[index] as number));
  }

  usedAtMsOf(handle: number): number {
    return this.usedAtMs.get(handle);
  }

  /** Orders values by their last use. The object id and the offset make that order total. */
  wasUsedBefore(left: number, right: number): boolean {
    const difference =
      this.usedAtMs.get(left) - this.usedAtMs.get(right) ||
      this.objectId.get(left) - this.objectId.get(right) ||
      this.offset.get(left) - this.offset.get(right);
    return difference < 0;
  }

  private wordsOf(handle: number): number[] {
    return this.hashWords.map((column) => column.get(handle));
  }
}

function bucketHash(words: readonly number[]): number {
  return words.reduce((hash, word) => hash ^ word);
}
