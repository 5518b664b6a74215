/** The conversion of one file from an old format to today's. */
export interface Migration {
  /** The old file. */
  readonly file: string;
  /** What an unfinished conversion may leave beside the old file. Deleting it loses nothing. */
  readonly drafts: readonly string[];
  /** Whether the file has an old format. Only a file whose name doesn't tell needs this. */
  isDue?(): Promise<boolean>;
  /**
   * Writes the new data durably beside the old file, reads it back, and rejects with `copyDiffers` if it is wrong.
   * Resolves to undefined if the old file is to stay as it is.
   */
  write(): Promise<Draft | undefined>;
}

/** New data that is durable and verified, but not in use yet. */
export interface Draft {
  /** Durably puts the new data in the place of the old. */
  publish(): Promise<void>;
}
