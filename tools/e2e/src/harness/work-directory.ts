import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * A hook through which jest.environment.cjs takes over the removal of a work directory. It is undefined in benchmarks
 * and chaos runs, which don't use jest.
 */
const { adoptWorkDirectory } = globalThis as { adoptWorkDirectory?: (path: string) => void };

/**
 * Creates a temporary directory for the data and logs of processes. Under jest it is removed after the spec file, unless
 * a test has failed: then it is kept and its path is printed.
 */
export function createWorkDirectory(prefix: string): string {
  const path = mkdtempSync(join(tmpdir(), prefix));
  adoptWorkDirectory?.(path);
  return path;
}

/**
 * Removes a work directory. Under jest this does nothing: jest's environment removes the directory later, and keeps it
 * if a test has failed.
 */
export function releaseWorkDirectory(path: string): void {
  if (adoptWorkDirectory === undefined) rmSync(path, { recursive: true, force: true, maxRetries: 3 });
}
