import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openLogStore } from '@synod/storage';

const SECTOR_BYTES = 512;

/** Returns the paths of the log's segments in a coordinator's data directory, oldest first. */
function segmentsIn(data: string): string[] {
  const directory = join(data, 'log', 'segments');
  return readdirSync(directory)
    .sort()
    .map((name) => join(directory, name));
}

/** Flips a bit in each copy of `text` in the log of a stopped coordinator. Returns false if the log has none. */
export function damageLog(data: string, text: string): boolean {
  let isFound = false;
  for (const path of segmentsIn(data)) {
    const bytes = readFileSync(path);
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) {
      bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
      isFound = true;
    }
    writeFileSync(path, bytes);
  }
  return isFound;
}

/**
 * Leaves the log of a killed coordinator as if the power had failed during one more commit. The store makes that commit
 * in a copy of the log, and only its first and third sectors are transferred back.
 */
export async function tearNextCommit(data: string): Promise<void> {
  const copy = `${data}-continued`;
  cpSync(join(data, 'log'), join(copy, 'log'), { recursive: true });
  const identityIfNew = (): never => {
    throw new Error(`${data} has no log`);
  };
  await (await openLogStore({ directory: join(copy, 'log'), identityIfNew })).close();
  for (const path of segmentsIn(data)) {
    const bytes = readFileSync(path);
    const continued = readFileSync(path.replace(data, copy));
    const start = bytes.findIndex((byte, at) => byte !== continued[at]);
    if (start < 0) continue;
    for (const at of [start, start + 2 * SECTOR_BYTES]) continued.copy(bytes, at, at, at + SECTOR_BYTES);
    writeFileSync(path, bytes);
    break;
  }
  rmSync(copy, { recursive: true });
}
