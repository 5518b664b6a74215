import assert from 'node:assert/strict';
import { range } from '../range.js';
import type { BullMqApplication } from './bullmq-application.js';
import { BULLMQ_CASES } from './bullmq-cases.js';
import type { PreparedCall } from './bullmq-cases.js';

/** The steps of BullMQ's cases, which the benchmark calls one by one so that it can measure only the calls. */
export class BullMqWorkloads {
  private prepared: PreparedCall | undefined;

  constructor(private readonly application: BullMqApplication) {}

  async prepare(caseIndex: number): Promise<void> {
    this.prepared = await BULLMQ_CASES[caseIndex]?.prepare(this.application);
  }

  async run(calls: number): Promise<void> {
    assert(this.prepared, 'a case is prepared');
    for (const index of range(calls)) await this.prepared.call(index);
  }

  async check(): Promise<void> {
    await this.prepared?.check?.();
  }

  async startIdleWorkers(count: number): Promise<void> {
    await Promise.all(range(count).map(() => this.application.startIdleWorker()));
  }
}
