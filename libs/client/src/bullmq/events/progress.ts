import { readProgressLine, type Job, type SynodClient } from '../../index.js';
import { ignoring, warn } from '../errors.js';
import { GAP, readLines } from '../jobs/log-lines.js';

/** Reports one attempt's progress. Progress causes no event in the cluster, so it is read from the attempt's log. */
export class ProgressFollower {
  private readonly stop = new AbortController();
  private seen = 0;
  private lastValue: string | undefined;

  constructor(
    private readonly client: SynodClient,
    private readonly attempt: number,
    private readonly report: (json: string) => void,
  ) {}

  /** Reports the updates from `sinceMs` on, while the attempt runs. */
  async follow(jobId: string, sinceMs: number): Promise<void> {
    const { signal } = this.stop;
    for await (const { attempt, value, timeMs = sinceMs } of this.client.progress(jobId, { signal })) {
      if (signal.aborted || attempt > this.attempt) return;
      if (attempt < this.attempt) continue;
      this.seen += 1;
      this.lastValue = JSON.stringify(value ?? null);
      if (timeMs >= sinceMs) this.report(this.lastValue);
    }
  }

  /** Reports the updates that are still missing, so that they all come before the attempt's outcome. */
  async finish({ jobId, attempts }: Job): Promise<void> {
    this.close();
    const attempt = attempts.find((candidate) => candidate.attempt === this.attempt);
    if (attempt?.progressValue === undefined) return;
    const lines = (await readLines(this.client, jobId, attempt).catch(ignoring('notFound', 'unavailable'))) ?? [GAP];
    if (lines.includes(GAP) && this.lastValue !== attempt.progressValue)
      warn(
        "Some progress events may be missing, because Synod has lost a part of a job's log. Report progress less often.",
      );
    for (const { value } of lines.flatMap((line) => readProgressLine(line) ?? []).slice(this.seen)) {
      this.lastValue = JSON.stringify(value ?? null);
      this.report(this.lastValue);
    }
    // The start of a long log may be gone, but the last value is always kept.
    if (this.lastValue !== attempt.progressValue) this.report(attempt.progressValue);
  }

  close(): void {
    this.stop.abort();
  }
}
