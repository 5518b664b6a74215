import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Runs each test of the file in a fresh current directory that holds these files. */
export function useProjectFolder(files: Readonly<Record<string, string>>): void {
  const original = process.cwd();
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'synod-project-'));
    process.chdir(folder);
    writeFiles(files);
  });
  afterEach(() => {
    process.chdir(original);
    rmSync(folder, { recursive: true });
  });
}

export function writeFiles(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}
