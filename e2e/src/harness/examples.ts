import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from './cluster.js';

const EXAMPLES = join(__dirname, '..', '..', '..', 'examples');

/** Lengthens the 10 s in which an example's job may end in order, so that a busy machine doesn't cut the job short. */
export function withEndlessGrace(text: string): string {
  return text.replaceAll('killGrace: 10s', `killGrace: ${String(HANG_LIMIT_MS)}ms`);
}

/** The job files of `examples/` on a cluster, with $OUT as a directory of this test and $URL as a server of it. */
export class Examples {
  readonly out: string;

  constructor(
    private readonly cluster: LocalCluster,
    private readonly url = '',
  ) {
    this.out = join(cluster.directory, 'out');
    mkdirSync(this.out);
  }

  /** The example as a file of this test. `alter` may change its text first. */
  file(name: string, alter = (text: string): string => text): string {
    const path = join(this.cluster.directory, name);
    const text = alter(readFileSync(join(EXAMPLES, name), 'utf8'));
    writeFileSync(path, text.replaceAll('$OUT', this.out).replaceAll('$URL', this.url));
    return path;
  }

  /** Submits an example, and returns the ids. */
  async submit(name: string, alter?: (text: string) => string): Promise<readonly string[]> {
    const submitted = await this.cluster.cli(['submit', this.file(name, alter), '--output', 'json']);
    if (submitted.status !== 0) throw new Error(`${name} was refused: ${submitted.stderr}`);
    return (JSON.parse(submitted.stdout) as { jobIds: string[] }).jobIds;
  }

  /** What jobs have written to a file of $OUT. */
  lines(name: string): readonly string[] {
    const path = join(this.out, name);
    return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  }

  show(jobId = ''): Promise<Job> {
    return this.cluster.client.get(jobId);
  }

  /** Final states, once all have ended. */
  ended(jobIds: readonly (string | undefined)[]): Promise<string[]> {
    const wait = async (jobId = ''): Promise<string> =>
      (await this.cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS })).state;
    return Promise.all(jobIds.map(wait));
  }
}
