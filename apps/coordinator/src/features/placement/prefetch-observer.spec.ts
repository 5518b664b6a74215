import { CHILD_JOBS_LABEL, featureLabels, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, JobSpec } from '@synod/jobs';
import { Planner } from '@synod/scheduling';
import { VirtualClock } from '@synod/testkit';
import { anEnd, aSpec, aWorker, TestState } from '../../testing/basics.spec-support.js';
import { PrefetchObserver } from './prefetch-observer.js';

const CAPACITY = 4;

function command(program: string, changes: Partial<JobSpec> = {}): JobSpec {
  const task = { kind: 'exec', command: program, args: [], env: {}, cwd: '', stdin: '', user: '' } as const;
  return aSpec({ task, ...changes });
}

function array(size: number): JobSpec {
  return command('true', { array: { size, maxRunning: 0, maxFailed: 0 } });
}

function group(members: readonly JobSpec[]): JobSpec {
  const steps = members.map((job, index) => ({ name: `member-${index}`, needs: {}, job }));
  return aSpec({ task: { kind: 'workflow', steps } });
}

function times(count: number, spec: JobSpec): JobSpec[] {
  return Array.from({ length: count }, () => spec);
}

/** One agent, with the real state machine, observer and planner. */
class OneAgent {
  private readonly state = new TestState();
  readonly observer = new PrefetchObserver({ view: this.state.machine, clock: new VirtualClock() });
  private readonly planner = new Planner({ prefetch: this.observer });

  constructor(specs: readonly JobSpec[], feature = 'prefetch') {
    const labels = { ...featureLabels([feature]), [CHILD_JOBS_LABEL]: '' };
    this.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    this.apply({ type: 'openAgentSession', worker: aWorker('w1', { capacity: CAPACITY, labels }), held: [] });
    for (const spec of specs) this.apply({ type: 'submitJobs', specs: [spec], idempotencyKey: '' });
  }

  /** Runs 16 jobs that each take this long. */
  warmUp(durationMs: number): void {
    for (let finished = 0; finished < 16; finished += CAPACITY) {
      expect(this.assign()).toBe(CAPACITY);
      const result = { startedAtMs: 1, finishedAtMs: 1 + durationMs, end: anEnd({ stdoutTail: '', stderrTail: '' }) };
      const reports = this.state.machine
        .activeAttempts('w1')
        .map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken, ...result }));
      this.apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports });
    }
  }

  /** Applies one plan, and returns how many attempts the agent then has. */
  assign(): number {
    const assignments = this.planner.plan(this.state.machine, () => true, 100);
    this.apply({ type: 'assignJobs', assignments });
    this.planner.settled(assignments);
    return this.state.machine.activeAttempts('w1').length;
  }

  /** Notes a recall for a change of the array that the agent works on. */
  recallForChange(): void {
    const jobIds = this.state.machine.runningParentIds(1);
    const recall = { commandIndex: 0, workerId: 'other', isRepeated: false, jobIds };
    this.observer.applied({ events: [], recalls: [recall] }, []);
  }

  private apply(body: Command): void {
    this.observer.applied(this.state.apply(body), [{ body }]);
  }
}

describe('the prefetch observer', () => {
  it.each([
    ['single commands', times(50, command('true'))],
    ['the tasks of an array', [array(50)]],
    ['the tasks of an array so large that they leave no record', [array(100_000)]],
  ])('lets an agent prefetch %s once they have proved short', (_, specs) => {
    const agent = new OneAgent(specs);
    agent.warmUp(5);
    expect(agent.assign()).toBe(CAPACITY + 16);
  });

  it.each([
    ['long commands', times(50, command('true')), 200],
    ['another program', [...times(16, command('true')), ...times(30, command('make'))], 5],
    ['another array of the same program', [array(16), array(30)], 5],
  ])('lets an agent prefetch nothing of %s', (_, specs, durationMs) => {
    const agent = new OneAgent(specs);
    agent.warmUp(durationMs);
    expect(agent.assign()).toBe(CAPACITY);
  });

  it.each([
    ['a group', [group(times(50, command('true')))], 16],
    ['many small groups', times(10, group(times(5, command('true')))), 16],
    [
      'a group that goes on with another program',
      [group([...times(16, command('true')), ...times(30, command('make'))])],
      0,
    ],
  ])('judges the steps of %s by their program', (_, specs, prefetchedCount) => {
    const agent = new OneAgent(specs, 'recalls');
    agent.warmUp(5);
    expect(agent.assign()).toBe(CAPACITY + prefetchedCount);
  });

  it('lets an agent prefetch no task of an array whose change waits for a recall', () => {
    const agent = new OneAgent([array(50)]);
    agent.warmUp(5);
    agent.recallForChange();
    expect(agent.assign()).toBe(CAPACITY);
  });

  it('forgets its measurements with the leadership', () => {
    const agent = new OneAgent([array(50)]);
    agent.warmUp(5);
    agent.observer.reset();
    expect(agent.assign()).toBe(CAPACITY);
  });
});
