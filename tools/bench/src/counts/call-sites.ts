import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { FunctionCalls } from './probe-socket.js';

/** How often one function of a source file was called. */
export interface CallSite {
  readonly file: string;
  readonly name: string;
  readonly calls: number;
  /** Whether the function belongs to Node or Python, so that its calls depend on their version. */
  readonly isRuntime: boolean;
}

/** Where the code of one source file starts in a bundle. */
interface BundledFile {
  readonly file: string;
  readonly offset: number;
}

/** esbuild starts the code of each file with a comment that names it. */
const FILE_COMMENT = /^\/\/ (\S+\/\S+\.[cm]?[jt]s)$/gm;

const bundledFilesByPath = new Map<string, readonly BundledFile[]>();

/** Finds the source file of a function that V8 has counted. */
export function callSiteOf({ url, name, offset, calls }: FunctionCalls): CallSite {
  return { file: fileAt(url, offset), name: name || '(anonymous)', calls, isRuntime: url.startsWith('node:') };
}

function fileAt(url: string, offset: number): string {
  if (url.startsWith('node:')) return url;
  if (!url.startsWith('file:')) return 'code generated at run time';
  const path = fileURLToPath(url);
  const files = bundledFilesByPath.get(path) ?? bundledFiles(path);
  bundledFilesByPath.set(path, files);
  return files.findLast((it) => it.offset <= offset)?.file ?? fromPackageOn(path);
}

function bundledFiles(path: string): BundledFile[] {
  const comments = readFileSync(path, 'utf8').matchAll(FILE_COMMENT);
  return [...comments].map(({ 1: file = '', index }) => ({ file: fromPackageOn(file), offset: index }));
}

/** Shortens the path of an npm package's file, so that it is the same in every checkout. */
function fromPackageOn(path: string): string {
  return path.slice(Math.max(0, path.lastIndexOf('node_modules/')));
}
