import type { AttemptRef } from '../../../model/commands/commands.js';
import type { JournalWrite, JournalWriteResult, SelectWrite } from '../../../model/commands/journal-commands.js';
import type { JobId } from '../../../model/records/jobs/job.js';
import { findEntry } from '../../../model/records/journals/journal.js';
import type { JournalEntry } from '../../../model/records/journals/journal.js';
import { anEnd } from '../../../testing/machine.spec-support.js';
import { aHandlerJob } from '../calls/calls.spec-support.js';
import { RetryDriver } from '../retry/journal-retry.spec-support.js';

export function start(name: string): JournalWrite['entry'] {
  return { kind: 'call', name, specs: [aHandlerJob()], isList: false, isStart: true };
}

export function select(sources: Partial<SelectWrite>): SelectWrite {
  return { kind: 'select', name: 'first', calls: [], topics: [], signals: [], ...sources };
}

export function cancelCall(call: string) {
  return { kind: 'cancelCall', name: `cancel-${call}`, call } as const;
}

/** A cluster with one handler job, `caller`, whose first attempt has started the given calls. */
export class SelectDriver extends RetryDriver {
  readonly caller: JobId;
  private active: AttemptRef | undefined;

  constructor(calls: readonly string[] = [], changes: Parameters<typeof aHandlerJob>[0] = {}) {
    super({}, ['journals', 'journalsV2', 'journalsV3']);
    this.caller = this.submitOne(aHandlerJob(changes));
    this.writes(...calls.map(start));
  }

  /** Records entries in the caller's active attempt, which it assigns first if there is none. */
  writes(...entries: readonly JournalWrite['entry'][]): void {
    this.record((this.active ??= this.assign(this.caller, 'w')), ...entries);
  }

  /** Records entries while the handler has not got the outcome of the wait `openWait`. */
  writesBeside(openWait: string, ...entries: readonly JournalWrite['entry'][]): void {
    const active = (this.active ??= this.assign(this.caller, 'w'));
    this.write(...entries.map((entry) => ({ ...active, entry, openWait })));
  }

  tries(entry: JournalWrite['entry']): JournalWriteResult | undefined {
    return this.write({ ...(this.active ??= this.assign(this.caller, 'w')), entry })[0];
  }

  ends(...end: Parameters<typeof anEnd>): void {
    this.finish('w', this.active ?? this.assign(this.caller, 'w'), anEnd(...end));
    this.active = undefined;
  }

  waitsIn(wait: JournalWrite['entry']): void {
    this.writes(wait);
    this.ends('failed', { suspendedOn: wait.name });
  }

  entry(name = 'first'): JournalEntry | undefined {
    return findEntry(this.job(this.caller).journal, name);
  }

  called(name: string): JobId {
    return this.entry(name)?.children?.[0]?.jobId ?? 'no such call';
  }

  give(name: string, { rejected = false, data = '' } = {}): string {
    const signal = { jobId: this.caller, name, rejected, data, reason: '', sender: '' };
    const reply = this.command({ type: 'signalHandler', ...signal });
    return reply.type === 'jobSignalled' ? reply.outcome : reply.type;
  }

  send(topic: string): void {
    this.command({ type: 'sendMessage', jobId: this.caller, topic, data: '1', idempotencyKey: '' });
  }
}
