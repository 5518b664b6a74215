import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from './cluster.js';
import { ROOT } from './processes.js';

const EXAMPLES = join(ROOT, 'examples');

/** Extends an example's 10 s `killGrace`, so that a busy machine doesn't get the job killed while it shuts down. */
export function withEndlessGrace(text: string): string {
  return text.replaceAll('killGrace: 10s', `killGrace: ${String(HANG_LIMIT_MS)}ms`);
}

/** Runs the job files of `examples/` on a cluster. $OUT becomes a test directory, and URLs name a test server. */
export class Examples {
  readonly out: string;

  constructor(
    private readonly cluster: LocalCluster,
    private readonly url = '',
  ) {
    this.out = join(cluster.directory, 'out');
    mkdirSync(this.out);
  }

  /** Copies an example into the test's directory and returns its path. `alter` may change the text first. */
  file(name: string, alter = (text: string): string => text): string {
    const path = join(this.cluster.directory, name);
    const text = alter(readFileSync(join(EXAMPLES, name), 'utf8'));
    writeFileSync(path, text.replaceAll('$OUT', this.out).replaceAll('http://your-server.example', this.url));
    return path;
  }

  /** Submits an example and returns the job ids. */
  async submit(name: string, alter?: (text: string) => string): Promise<readonly string[]> {
    const submitted = await this.cluster.cli(['submit', this.file(name, alter), '--output', 'json']);
    if (submitted.status !== 0) throw new Error(`${name} was refused: ${submitted.stderr}`);
    return (JSON.parse(submitted.stdout) as { jobIds: string[] }).jobIds;
  }

  /** Returns the lines that jobs have written to a file in $OUT. */
  lines(name: string): readonly string[] {
    const path = join(this.out, name);
    // A shell creates the file before it writes the first line.
    const text = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
    return text === '' ? [] : text.split('\n');
  }

  show(jobId = ''): Promise<Job> {
    return this.cluster.client.get(jobId);
  }

  /** Waits for the jobs to finish and returns their final states. */
  ended(jobIds: readonly (string | undefined)[]): Promise<string[]> {
    const wait = async (jobId = ''): Promise<string> =>
      (await this.cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS })).state;
    return Promise.all(jobIds.map(wait));
  }
}
