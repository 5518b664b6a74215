import type { Command, JobSpec, KeyLimits, LimitSettings, QueueSettings, RateLimit } from '@synod/jobs';
import { MAX_FEATURE_LEVEL, NO_QUEUE_SETTINGS } from '@synod/jobs';
import { Planner } from '../planner.js';
import { Cluster } from '../planner.spec-support.js';
import { explainJob } from './explain.js';
import type { Explanation } from './explain.js';
import type { PendingReason } from './pending-reason.js';

/** A test cluster at the newest feature level. By default it has one worker with a capacity of 2. */
export class Scene extends Cluster {
  /** The ids of the workers from which the leader has had no recent heartbeat. */
  readonly silent = new Set<string>();
  private started = 0;

  constructor(withWorker = true) {
    super();
    this.command({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    if (withWorker) this.open('w1', { capacity: 2 });
  }

  readonly isReachable = (workerId: string): boolean => !this.silent.has(workerId);

  setQueue(changes: Partial<QueueSettings>, queue = 'default'): void {
    const settings = { ...(this.machine.queue(queue)?.settings ?? NO_QUEUE_SETTINGS), ...changes };
    this.expectDone({ type: 'setQueue', queue, settings, ifRevision: undefined });
  }

  setLimit(name: string, changes: Partial<LimitSettings>): void {
    const known = this.machine.limits.get(name)?.settings ?? { queues: [], maxRunning: 0, maxRunningPerKey: 0 };
    this.expectDone({ type: 'setLimit', name, settings: { ...known, ...changes } });
  }

  submitOne(changes: Partial<JobSpec> = {}): string {
    return this.submit(1, changes)[0] ?? '';
  }

  /** Plans and assigns jobs until no more can start. */
  settle(): void {
    const planner = new Planner();
    for (;;) {
      const plan = planner.plan(this.machine, this.isReachable, 100);
      if (plan.length === 0) return;
      this.assign(plan);
      planner.settled(plan);
    }
  }

  /** Explains a job to a caller who may read the queues that `mayReadQueue` accepts. */
  explain(jobId: string, mayReadQueue: (queue: string) => boolean = () => true): Explanation | undefined {
    const view = Object.assign(Object.create(this.machine) as typeof this.machine, { mayReadQueue });
    return explainJob(view, jobId, this.isReachable);
  }

  codes(jobId: string): readonly string[] {
    return this.explain(jobId)?.hindrances.map(({ code }) => code) ?? ['unknown'];
  }

  state(jobId: string): string | undefined {
    return this.machine.job(jobId)?.state;
  }

  /**
   * Carries out the advice (`remedy`) given for a waiting job, by parsing its text and acting on this test cluster.
   * Throws if the text contains no supported action.
   */
  apply({ remedy }: PendingReason): void {
    const command = /synod (?<command>.+)$/.exec(remedy)?.groups?.['command'];
    if (remedy.startsWith('look at the hosts')) return this.silent.clear();
    if (/start (a|another) worker/.test(remedy) && command?.startsWith('worker undrain') !== true) {
      return this.startWorker(remedy);
    }
    if (command === undefined) throw new Error(`nothing to do in: ${remedy}`);
    for (const each of command.split(' && synod ')) this.run(each.split(' '));
  }

  private run([noun, verb, name = '', flag = '', value = '', ...rest]: readonly string[]): void {
    const key = { queue: name, limitKey: value };
    switch (`${noun} ${verb} ${flag} ${rest[0] ?? ''}`.trim()) {
      case 'job retry':
        return this.expectDone({ type: 'retryJob', jobId: name, ifRevision: undefined });
      case 'job change --priority':
        return this.expectDone({
          type: 'changeJob',
          jobId: name,
          ifRevision: undefined,
          priority: Number(value),
          queue: undefined,
        });
      case 'queue resume':
        return this.expectDone({ type: 'pauseQueue', queue: name, paused: false, reason: '' });
      case 'queue resume --key':
        return this.expectDone({ type: 'pauseQueueKey', ...key, paused: false, reason: '' });
      case 'queue set --key --max-running':
        return this.expectDone({ type: 'setQueueKey', ...key, limits: { maxRunning: Number(rest[1]) } });
      case 'queue set --max-running':
        return this.setQueue({ maxRunning: Number(value) }, name);
      case 'queue set --max-running-per-key':
        return this.setQueue({ maxRunningPerKey: Number(value) }, name);
      case 'queue set --max-priority':
        return this.setQueue({ maxPriority: Number(value) }, name);
      case 'queue set --rate':
        return this.setQueue({ rate: rateOf(value) }, name);
      case 'queue set --rate-per-key':
        return this.setQueue({ ratePerKey: rateOf(value) }, name);
      case 'limit resume':
        return this.expectDone({ type: 'pauseLimit', name, paused: false, reason: '' });
      case 'limit resume --key':
        return this.expectDone({ type: 'pauseLimitKey', name, limitKey: value, paused: false, reason: '' });
      case 'limit set --key --max-running':
        return this.setLimitKey(name, value, { maxRunning: Number(rest[1]) });
      case 'limit set --key --rate':
        return this.setLimitKey(name, value, { rate: rateOf(rest[1] ?? '') });
      case 'limit set --max-running':
        return this.setLimit(name, { maxRunning: Number(value) });
      case 'limit set --rate':
        return this.setLimit(name, { rate: rateOf(value) });
      case 'worker undrain':
        return this.schedule(name, 'active');
      default:
        throw new Error(`no such command: ${[noun, verb, name, flag, value].join(' ')}`);
    }
  }

  private setLimitKey(name: string, limitKey: string, changes: KeyLimits): void {
    const limits = { ...this.machine.limits.keys.get(name, limitKey).limits, ...changes };
    this.expectDone({ type: 'setLimitKey', name, limitKey, limits });
  }

  private startWorker(remedy: string): void {
    const labels = /--labels (?<pairs>\S+?)(?=[,;]? |;|$)/.exec(remedy)?.groups?.['pairs'] ?? '';
    const handler = /registers the handler (?<name>\S+)/.exec(remedy)?.groups?.['name'];
    const flags = labels === '' ? [] : labels.split(',').map((pair) => pair.split('=') as [string, string]);
    this.started += 1;
    this.open(`started-${this.started}`, {
      capacity: 1,
      labels: Object.fromEntries(flags),
      ...(handler === undefined ? { runsHttp: true } : { runsExec: false, handlers: [handler] }),
    });
  }

  private expectDone(command: Command): void {
    const reply = this.command(command);
    if (reply.type === 'refused') throw new Error(`${command.type}: ${JSON.stringify(reply.refusal)}`);
  }
}

/** Parses a `--rate` value, as the CLI does. */
function rateOf(text: string): RateLimit {
  const found = /^(?<tokens>\d+)\/(?<perMs>\d+)ms\/(?<burst>\d+)$/.exec(text)?.groups ?? {};
  return { tokens: Number(found['tokens']), perMs: Number(found['perMs']), burst: Number(found['burst']) };
}
