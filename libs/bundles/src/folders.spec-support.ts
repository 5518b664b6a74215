import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { Header, type HeaderData } from 'tar/header';

export type Tree = Record<string, string | Buffer | { readonly link: string } | { readonly executable: string }>;

const created: string[] = [];

afterEach(() => {
  for (const directory of created.splice(0)) rmSync(directory, { recursive: true });
});

/** Creates a temporary directory with these contents. A path that ends with `/` is a directory. */
export function folder(tree: Tree = {}): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'synod-bundles-')));
  created.push(root);
  for (const [name, content] of Object.entries(tree)) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    if (name.endsWith('/')) mkdirSync(path, { recursive: true });
    else if (typeof content === 'string' || Buffer.isBuffer(content)) writeFileSync(path, content);
    else if ('link' in content) symlinkSync(content.link, path);
    else writeFileSync(path, content.executable, { mode: 0o755 });
  }
  return root;
}

export type RawEntry = HeaderData & { readonly content?: string };

/** An uncompressed tar with exactly these headers, valid or not. */
export function rawTar(entries: readonly RawEntry[]): Buffer {
  const blocks = entries.flatMap(({ content = '', ...fields }) => {
    const block = Buffer.alloc(512);
    new Header({ type: 'File', mode: 0o644, size: content.length, ...fields }).encode(block);
    return [block, Buffer.from(content.padEnd(Math.ceil(content.length / 512) * 512, '\0'))];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1024)]);
}

export function archiveOf(...entries: RawEntry[]): Buffer {
  return gzipSync(rawTar(entries));
}

export function link(path: string, linkpath: string): RawEntry {
  return { type: 'SymbolicLink', path, linkpath };
}
