// The benchmark preloads this program into the coordinators and the caller. It observes them from outside, by wrapping
// Node's HTTP/2 streams, the log's files and the package lmdb. The first SIGUSR2 starts the recording. The second
// writes it to a file.
import { renameSync, writeFileSync } from 'node:fs';
import fs from 'node:fs/promises';
import http2 from 'node:http2';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { machineMs } from './machine-time.js';

export type Observation<Bytes = string> =
  | {
      readonly kind: 'sends' | 'receives';
      readonly atMs: number;
      /** The path of the gRPC method. */
      readonly path: string;
      readonly isRequest: boolean;
      /** A chunk of the stream. In the file, it is in base64. */
      readonly bytes: Bytes;
    }
  | {
      readonly kind: 'begins a commit' | 'ends a commit';
      readonly atMs: number;
      /** `log`, or the folder of an LMDB environment. */
      readonly store: string;
    };

type Method = (this: unknown, ...args: unknown[]) => unknown;

let observations: Observation<Buffer>[] | undefined;

/** Replaces a method by one that calls `around` with the arguments, and with a function that runs the original. */
function wrap(owner: object, name: string, around: (args: unknown[], original: () => unknown) => unknown): void {
  const methods = owner as Record<string, Method>;
  const method = methods[name] as Method;
  methods[name] = function (...args) {
    return around(args, () => method.apply(this, args));
  };
}

function observeStream(stream: object, headers: unknown, isClient: boolean): void {
  const path = (headers as Record<string, string>)[':path'] ?? '';
  const observe = (method: string, kind: 'sends' | 'receives', isRequest: boolean): void =>
    wrap(stream, method, ([bytes], original) => {
      if (Buffer.isBuffer(bytes)) observations?.push({ kind, atMs: machineMs(), path, isRequest, bytes });
      return original();
    });
  observe('write', 'sends', isClient);
  observe('push', 'receives', !isClient);
}

function observeHttp2(): void {
  wrap(http2, 'connect', (_args, connect) => {
    const session = connect() as http2.ClientHttp2Session;
    wrap(session, 'request', ([headers], request) => {
      const stream = request() as http2.ClientHttp2Stream;
      observeStream(stream, headers, true);
      return stream;
    });
    return session;
  });
  wrap(http2, 'createServer', (_args, createServer) =>
    (createServer() as http2.Http2Server).on('stream', (stream, headers) => observeStream(stream, headers, false)),
  );
}

function observeCommit(store: string, commit: () => unknown): unknown {
  observations?.push({ kind: 'begins a commit', atMs: machineMs(), store });
  const ended = (): unknown => observations?.push({ kind: 'ends a commit', atMs: machineMs(), store });
  const committed = commit() as Promise<unknown>;
  committed.then(ended, ended);
  return committed;
}

function observeLmdb(lmdb: object): void {
  wrap(lmdb, 'open', ([options], open) => {
    const root = open() as object;
    const store = basename((options as { path: string }).path);
    wrap(root, 'batch', (_args, batch) => observeCommit(store, batch));
    return root;
  });
}

function observeSegments(): void {
  wrap(fs, 'open', async ([path], open) => {
    const file = await (open() as Promise<object>);
    if (!String(path).endsWith('.segment')) return file;
    // A write that starts with a zero preallocates space, and is no commit.
    wrap(file, 'write', ([bytes], write) => ((bytes as Buffer)[0] === 0 ? write() : observeCommit('log', write)));
    return file;
  });
}

/** The file exists and is empty while the recording runs. It is replaced at once, so that no reader sees a part of it. */
function toggleRecording(file: string): void {
  const recorded = observations?.map((it) => ('bytes' in it ? { ...it, bytes: it.bytes.toString('base64') } : it));
  observations = recorded === undefined ? [] : undefined;
  writeFileSync(`${file}.new`, recorded === undefined ? '' : JSON.stringify(recorded));
  renameSync(`${file}.new`, file);
}

if (isMainThread) {
  const program = process.argv[1] ?? '';
  observeHttp2();
  if (program.includes('/coordinator/')) {
    observeLmdb(createRequire(program)('lmdb') as object);
    observeSegments();
  }
  process.on('SIGUSR2', () => toggleRecording(`${process.env['SYNOD_BENCH_TIMELINE'] ?? ''}/${process.pid}.json`));
}
