import { chmodSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { restrictDirectory } from './restrict-directory.js';

describe('restricting a directory to its owner', () => {
  let root: string;
  beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'synod-close-'))));
  afterEach(() => rmSync(root, { recursive: true }));

  it('restricts an existing directory, and one that it creates', () => {
    chmodSync(root, 0o775);
    for (const path of [root, join(root, 'a', 'b')]) {
      expect(restrictDirectory(path)).toBeUndefined();
      expect(statSync(path).mode & 0o777).toBe(0o700);
    }
  });

  it('leaves one like /tmp as it is, and says so', () => {
    chmodSync(root, 0o1777);
    expect(restrictDirectory(root)).toContain(root);
    expect(statSync(root).mode & 0o7777).toBe(0o1777);
  });
});
