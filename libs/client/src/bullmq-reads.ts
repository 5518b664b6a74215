import { callUnary } from '@synod/rpc';
import { ENUM_NAMES, PAGE_MAX_JOBS } from '@synod/wire';
import type { Calls, Once } from './connection/calls.js';

type StepState = keyof typeof ENUM_NAMES.PartState;

export interface WaitingStepsFilter {
  readonly queue: string;
  /** The labels of the steps' workflows. */
  readonly labels: Readonly<Record<string, string>>;
}

export interface NeededSteps {
  readonly count: number;
  readonly names: readonly string[];
}

/** The reads that only the BullMQ backend uses. None of them fetches a job. */
export class BullmqReads {
  constructor(private readonly calls: Calls) {}

  /** Counts a queue's waiting jobs that are due before a time, and its ready jobs with each of up to 1,000 priorities. */
  countQueued(request: {
    readonly queue: string;
    readonly dueBeforeMs?: number;
    readonly priorities?: number[];
  }): Promise<{ readonly due: number; readonly ready: readonly number[] }> {
    return this.search(({ jobs }, once) => callUnary(jobs, 'countQueuedJobs', request, once));
  }

  /** Groups the steps that a step needs by their states. Only the groups of `namedStates` have names. */
  async stepNeeds(
    jobId: string,
    step: string,
    namedStates: readonly StepState[],
  ): Promise<Map<StepState, NeededSteps>> {
    const request = { jobId, step, namedStates: namedStates.map((state) => ENUM_NAMES.PartState[state]) };
    const { groups } = await this.calls.withFailover(({ jobs }, once) =>
      callUnary(jobs, 'getStepNeeds', request, once),
    );
    const states = Object.keys(ENUM_NAMES.PartState) as StepState[];
    const groupOf = (state: StepState) => groups.find((group) => group.state === ENUM_NAMES.PartState[state]);
    return new Map(states.map((state) => [state, groupOf(state) ?? { count: 0, names: [] }]));
  }

  /** Counts the steps that wait for other steps. */
  async countWaitingSteps(filter: WaitingStepsFilter): Promise<number> {
    const { total } = await this.search(({ jobs }, once) => callUnary(jobs, 'countWaitingSteps', filter, once));
    return Number(total);
  }

  /** Returns the job ids, such as `ID.load`, of up to `count` steps that wait for other steps. */
  async listWaitingSteps(
    filter: WaitingStepsFilter,
    { oldestFirst, offset, count }: { readonly oldestFirst: boolean; readonly offset: number; readonly count: number },
  ): Promise<string[]> {
    const found: string[] = [];
    const position = { offset, pageToken: '' };
    while (found.length < count) {
      const request = { ...filter, ...position, oldestFirst, pageSize: Math.min(count - found.length, PAGE_MAX_JOBS) };
      const page = await this.search(({ jobs }, once) => callUnary(jobs, 'listWaitingSteps', request, once));
      found.push(...page.jobIds);
      if (page.nextPageToken === '') break;
      position.offset = 0;
      position.pageToken = page.nextPageToken;
    }
    return found.slice(0, count);
  }

  /** A search of very many jobs is slow, and a new try would start it from the beginning. */
  private search<Answer>(once: Once<Answer>): Promise<Answer> {
    return this.calls.patiently(once, {});
  }
}
