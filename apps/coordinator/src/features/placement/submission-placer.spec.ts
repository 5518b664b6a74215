import type { Proposal } from '@synod/consensus';
import { decodeCommand, decodeCommands, encodeCommand, encodeCommands, stampCommand } from '@synod/contracts';
import { featureLabels, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, JobSpec } from '@synod/jobs';
import { Planner } from '@synod/scheduling';
import { VirtualClock } from '@synod/testkit';
import { LeaderProposals } from '../../kernel/commands/leader-proposals.js';
import { startLeaderTask, stopLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { aComponent, aSpec, aWorker, quiet, TestState } from '../../testing/basics.spec-support.js';
import { LostDeclarer } from '../workers/lost-declarer.js';
import { WorkerLiveness } from '../workers/worker-liveness.js';
import { PlannerLoop } from './planner-loop.js';
import { MAX_COMMAND_BYTES, SubmissionPlacer } from './submission-placer.js';

const submission = (...specs: readonly JobSpec[]): Command => ({ type: 'submitJobs', specs, idempotencyKey: '' });
const LONE = submission(aSpec());
const REPORTS: Command = { type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [] };
const never = () => new Promise<never>(() => undefined);

/** A leader with two workers, and a log whose entries are applied when the test says so. */
class TestLeader {
  readonly clock = new VirtualClock();
  readonly state = new TestState();
  readonly component = aComponent();
  allowedAttempts = Infinity;
  private sequence = 0;
  private readonly view = this.state.machine;
  readonly log: Proposal[] = [];
  private readonly liveness = new WorkerLiveness(this.clock);
  /** How many jobs each worker should prefetch. */
  readonly depths = new Map<string, number>();
  readonly planner = new Planner({
    prefetch: { kindOf: () => 'short', kindOfSubmission: () => 'short', allows: () => true, depths: () => this.depths },
  });
  readonly loop = new PlannerLoop({
    planner: this.planner,
    throttle: { allowed: (unapplied) => this.allowedAttempts - unapplied, started: () => undefined },
    liveness: this.liveness,
    declarer: new LostDeclarer({
      liveness: this.liveness,
      view: this.view,
      logger: quiet,
      confirm: never,
      propose: never,
    }),
    evictor: { check: () => undefined },
    view: this.view,
    clock: this.clock,
    timers: this.clock,
    propose: never,
  });
  private readonly placer = new SubmissionPlacer({
    plannerLoop: this.loop,
    planner: this.planner,
    component: this.component,
  });
  readonly proposals = new LeaderProposals({
    clock: this.clock,
    stamp: stampCommand,
    propose: (batch) => this.log.push(...batch),
  });

  constructor() {
    this.proposals.amendWith((commands) => this.placer.amend(commands));
    this.state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    startLeaderTask(this.loop);
    for (const workerId of ['w1', 'w2']) {
      this.state.apply({ type: 'openAgentSession', worker: aWorker(workerId), held: [] });
      this.liveness.recordHeartbeat(workerId, 1);
    }
  }

  /** Encodes a command as a follower does. */
  encode(body: Command): Uint8Array {
    this.sequence += 1;
    const origin = { nodeId: 'c2', incarnation: 1, sequence: this.sequence, acknowledgedBelow: 1 };
    return encodeCommand({ groupId: 0, version: 1, stampMs: 0, principal: 'ann', traceContext: '', origin, body });
  }

  /** Proposes a batch, and returns the workers that the leader has added to it. */
  receive(...commands: readonly (Command | Uint8Array)[]): string[] {
    const from = this.log.length;
    const encoded = commands.map((command) => (command instanceof Uint8Array ? command : this.encode(command)));
    this.proposals.submit(encoded, () => undefined);
    const envelopes = this.log.slice(from).flatMap(({ command }) => decodeCommands(command));
    return envelopes.flatMap(({ body }) => {
      return body.type === 'submitJobs' && body.proposedWorker ? [body.proposedWorker.workerId] : [];
    });
  }

  applyLog(): void {
    const entry = this.log.splice(0);
    const envelopes = entry.map(({ command }) => decodeCommand(command));
    this.placer.applied(this.view.apply(this.view.appliedSlot + 1, envelopes));
    this.proposals.applied(entry.map(({ proposalId }) => proposalId));
  }

  refuseLog(): void {
    const proposalIds = this.log.splice(0).map(({ proposalId }) => proposalId);
    this.proposals.refused(proposalIds, 'overloaded');
  }
}

describe('placing a job on its submission', () => {
  let leader: TestLeader;
  beforeEach(() => (leader = new TestLeader()));
  afterEach(() => stopLeaderTask(leader.loop));

  it('puts the same bytes into the log for a submission of its own as for a forwarded one', () => {
    const other = new TestLeader();
    const forwarded = leader.encode(LONE);
    leader.proposals.submit([decodeCommand(forwarded)], () => undefined);
    expect(other.receive(forwarded)).toHaveLength(1);
    expect(leader.log).toEqual(other.log);
    stopLeaderTask(other.loop);
  });

  it('assigns a forwarded job in its own entry, among other commands, and keeps its submitter', () => {
    expect(leader.receive(REPORTS, LONE, REPORTS)).toEqual(['w1']);
    leader.applyLog();
    const jobs = leader.state.machine.listJobs({ states: [], queue: '' }, undefined, 10);
    expect(jobs).toMatchObject([{ state: 'assigned', principal: 'ann' }]);
    expect(leader.planner.outstandingCount).toBe(0);
  });

  it('lets idle workers take turns, and a resent command uses up no turn', () => {
    const resent = leader.encode(LONE);
    const workerIds = [resent, resent, LONE, LONE].flatMap((command) => {
      const proposed = leader.receive(command);
      leader.applyLog();
      for (const workerId of proposed) {
        for (const { jobId } of leader.state.machine.activeAttempts(workerId)) leader.state.finish(jobId, workerId);
      }
      return proposed;
    });
    expect(workerIds).toEqual(['w1', 'w2', 'w2', 'w1']);
    expect(leader.state.machine.counts().succeeded).toBe(3);
  });

  it('lets a full worker prefetch a short job in the entry that submits it', () => {
    const worker = aWorker('w1', { incarnation: 1, labels: featureLabels(['prefetch']) });
    leader.state.apply({ type: 'openAgentSession', worker, held: [] });
    leader.depths.set('w1', 1);
    for (let job = 0; job < 2 * worker.capacity + 2; job += 1) {
      leader.receive(LONE);
      leader.applyLog();
    }
    expect(leader.state.machine.counts()).toMatchObject({ assigned: 2 * worker.capacity + 1, ready: 1 });
  });

  it('leaves joined submissions to the planner', () => {
    const joined = encodeCommands([LONE, LONE].map((body) => decodeCommand(leader.encode(body))));
    const fail = jest.spyOn(leader.component, 'fail');
    expect(leader.receive(joined)).toEqual([]);
    expect(fail).not.toHaveBeenCalled();
  });

  it('releases the worker if the log refuses the command', () => {
    leader.receive(LONE);
    leader.refuseLog();
    expect(leader.planner.outstandingCount).toBe(0);
  });

  it('leaves several jobs, and a large one, to the planner', () => {
    const payload = Buffer.alloc(MAX_COMMAND_BYTES).toString('base64');
    expect(leader.receive(LONE, LONE)).toEqual([]);
    expect(leader.receive(submission(aSpec(), aSpec()))).toEqual([]);
    expect(leader.receive(submission(aSpec({ task: { kind: 'handler', handler: 'noop', payload } })))).toEqual([]);
  });

  it('counts against the throttle, and leaves the last attempt to the planner', () => {
    leader.allowedAttempts = 2;
    expect([leader.receive(LONE), leader.receive(LONE)]).toEqual([['w1'], []]);
  });

  it('stops with the leader’s tasks', () => {
    stopLeaderTask(leader.loop);
    expect(leader.receive(LONE)).toEqual([]);
  });

  it('still proposes the job if the planner throws', () => {
    leader.state.machine.queuePlacement = () => {
      throw new Error('bug');
    };
    expect(leader.receive(LONE)).toEqual([]);
    expect([leader.proposals.outstandingCount, leader.component.degradation?.failures]).toEqual([1, 1]);
  });
});
