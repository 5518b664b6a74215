import type { JobJson } from 'bullmq';
import type { AdapterContext, Attempt, WorkerEvents } from '../../index.js';
import type { Envelope } from '../jobs/envelope.js';
import { NOT_STARTED } from '../jobs/log-lines.js';
import { WakeUp } from '../wake-up.js';

/** How long a read waits for the cluster to record the outcomes of this process's jobs. */
const CATCH_UP_MS = 1_000;

export type Context = AdapterContext;
export type Recorded = WorkerEvents['recorded'];

/** Runs as the last statement of an attempt's handler: it returns the result, or throws. */
export type Ending = (context: Context) => unknown;

/** An attempt whose handler waits until BullMQ says how it has ended. */
export class ActiveJob {
  /** BullMQ's token for the job's lock. */
  token = '';
  lockedUntilMs = Infinity;
  /** True if the last check for stalled jobs has found the lock expired. */
  wasLockExpired = false;
  hasEnded = false;
  /** True while the processor runs, which it may do after it has moved its job. */
  isProcessing = false;
  logRows: Promise<number> | undefined;
  /** A line for the end of the attempt's log, which is the part that its record keeps. */
  closingNote: string | undefined;
  onRecorded!: (recorded: Recorded) => void;
  private resolveEnding!: (ending: Ending) => void;
  /** How many lines wait for room in the log. */
  private waitingLines = 0;
  private lastWrite: Promise<unknown> | undefined;
  readonly ending = new Promise<Ending>((resolve) => (this.resolveEnding = resolve));
  readonly recorded = new Promise<Recorded>((resolve) => (this.onRecorded = resolve));

  constructor(
    readonly context: Context,
    readonly envelope: Envelope,
    readonly json: JobJson,
    readonly earlierAttempts: readonly Attempt[],
  ) {}

  /** Keeps changes of the job in order, and before the attempt's end, even if the processor doesn't await them. */
  write(request: () => Promise<void>): Promise<void> {
    const written = this.lastWrite ? this.lastWrite.then(request) : request();
    this.lastWrite = written.catch(() => undefined);
    return written;
  }

  /** Calls `append` once `line` fits into the log without pushing out lines that the archive still has to copy. */
  async writeToLog(line: string, append: () => void): Promise<void> {
    const bytes = Buffer.byteLength(line);
    if (this.waitingLines === 0 && this.context.hasRoomInLog(bytes)) return append();
    this.waitingLines += 1;
    await this.write(async () => {
      await this.context.untilRoomInLog(bytes);
      this.waitingLines -= 1;
      append();
    });
  }

  /** Ends the attempt, and resolves with what the cluster has recorded. Only the first ending counts. */
  async end(ending: Ending): Promise<Recorded> {
    const closingNote = this.hasEnded ? undefined : this.closingNote;
    this.hasEnded = true;
    if (this.lastWrite) await this.lastWrite;
    if (closingNote) this.context.log(closingNote);
    this.resolveEnding(ending);
    return this.recorded;
  }

  /** Returns the job to its queue without using up an attempt. */
  giveBack(note: string): Promise<Recorded> {
    return this.end((context) => {
      context.log(note);
      return note === NOT_STARTED ? context.giveBack(0) : context.snooze(0);
    });
  }
}

/** The jobs that BullMQ's workers in this process hold. An id has several if a job was reassigned while it still ran. */
export class ActiveJobs {
  private readonly byId = new Map<string, ActiveJob[]>();

  add(queue: string, job: ActiveJob): void {
    const key = `${queue} ${job.json.id}`;
    this.byId.set(key, [job, ...(this.byId.get(key) ?? [])]);
  }

  /** Returns the job that is locked with `token`. Without a token, which BullMQ writes as "0", returns the newest. */
  find(queue: string, id: string, token = '0'): ActiveJob | undefined {
    return this.byId.get(`${queue} ${id}`)?.find((job) => (token === '0' ? !job.hasEnded : job.token === token));
  }

  /** Waits for the outcome of a job that has just ended here. Until it is recorded, the cluster shows the job as active. */
  async awaitOutcome(queue: string, id: string): Promise<void> {
    await this.byId.get(`${queue} ${id}`)?.find(({ hasEnded }) => hasEnded)?.recorded;
  }

  /**
   * Waits for the outcomes of the queue's jobs that have ended here, if a prefetched job has taken the slot of one. Until
   * they are recorded, the cluster shows those jobs as active, and the prefetched job as waiting.
   */
  async catchUp(queue: string): Promise<void> {
    const jobs = [...this.byId.values()].flat().filter(({ context }) => context.queue === queue);
    const ended = jobs.filter(({ hasEnded }) => hasEnded);
    if (ended.length === 0 || !jobs.some(({ context, hasEnded }) => context.isPrefetched && !hasEnded)) return;
    const wakeUp = new WakeUp();
    void Promise.all(ended.map(({ recorded }) => recorded)).then(() => wakeUp.notify());
    await wakeUp.wait(CATCH_UP_MS);
  }

  delete(queue: string, job: ActiveJob): void {
    const key = `${queue} ${job.json.id}`;
    const others = this.byId.get(key)?.filter((other) => other !== job);
    if (others?.length) this.byId.set(key, others);
    else this.byId.delete(key);
  }
}
