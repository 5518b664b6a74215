import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resultOf, type Job, type JobOptions } from '@synod/client';
import { until } from '../harness/until.js';
import { handlerJob, type Fixture } from './fixture.js';
import type { Operation } from './programs/durable.js';

const PAUSE = 'between';

/** A job of the handler `durable`, and the file in which its steps note each of their runs. */
export class ScriptedJob {
  private constructor(
    private readonly fixture: Fixture,
    readonly jobId: string,
    private readonly file: string,
  ) {}

  static async submit(fixture: Fixture, script: readonly Operation[], options?: JobOptions): Promise<ScriptedJob> {
    const file = join(fixture.testbed.cluster.directory, `steps-${randomUUID()}`);
    writeFileSync(file, '');
    return new ScriptedJob(fixture, await fixture.submit(handlerJob('durable', { file, script }, options)), file);
  }

  /** Submits a job, and waits until it pauses between the steps `first` and `second`. */
  static async pauseBetweenSteps(fixture: Fixture, options?: JobOptions): Promise<ScriptedJob> {
    const script = [{ step: 'first' }, { pause: PAUSE }, { step: 'second' }];
    const job = await ScriptedJob.submit(fixture, script, options);
    await until('the pause', () => readFileSync(job.file, 'utf8').includes(`${PAUSE} paused`) || undefined);
    return job;
  }

  resume(): void {
    appendFileSync(this.file, `${PAUSE} resumed\n`);
  }

  /** Lets the steps end that wait to meet this name. */
  note(name: string): void {
    appendFileSync(this.file, `${name} noted\n`);
  }

  /** One line `NAME KEY` for each run of a step so far. */
  get lines(): string[] {
    const lines = readFileSync(this.file, 'utf8').split('\n').slice(0, -1);
    return lines.filter((line) => !line.startsWith(`${PAUSE} `));
  }

  get steps(): string[] {
    return this.lines.map((line) => line.slice(0, line.lastIndexOf(' ')));
  }

  finished(): Promise<Job> {
    return this.fixture.finished(this.jobId);
  }

  async result(): Promise<unknown> {
    return resultOf(await this.finished());
  }
}
