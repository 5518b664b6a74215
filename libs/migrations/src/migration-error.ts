import { formatBytes, TypedError } from '@synod/base';

export type MigrationFacts =
  /** The disk that holds `directory` has less than `neededBytes` free. */
  | {
      readonly code: 'notEnoughRoom';
      readonly directory: string;
      readonly neededBytes: number;
      readonly freeBytes: number;
    }
  /** What was written in place of the old `file` did not read back as it should. */
  | { readonly code: 'copyDiffers'; readonly file: string; readonly detail: string };

/** A conversion was refused or given up. The old data is unchanged. */
export class MigrationError extends TypedError<MigrationFacts> {}

export function notEnoughRoom(directory: string, neededBytes: number, freeBytes: number): MigrationError {
  const missingBytes = neededBytes - freeBytes;
  return new MigrationError(
    { code: 'notEnoughRoom', directory, neededBytes, freeBytes },
    `Converting the data of an earlier version needs ${neededBytes} free bytes (${formatBytes(neededBytes)}) on the disk of ${directory}, ` +
      `which has ${freeBytes}. Nothing was changed. Free or add ${missingBytes} bytes, and try again.`,
  );
}

export function copyDiffers(file: string, detail: string, cause?: unknown): MigrationError {
  return new MigrationError(
    { code: 'copyDiffers', file, detail },
    `The converted copy of ${file} is wrong (${detail}). Nothing was changed. Check the disk and try again, and report this if it happens again.`,
    { cause },
  );
}
