import { LocalCluster } from '@synod/e2e';
import { withResources } from '../peers/resources.js';
import type { Keep } from '../peers/resources.js';
import { WorkloadProcess } from '../peers/workload-process.js';
import type { Row } from '../report.js';
import type { Caller, CallTimes } from './caller.js';
import { describeObservation } from './describe-observation.js';
import { endRecording, probeVariables, startRecording } from './recordings.js';
import { setupsOf } from './setups.js';
import type { Setup, SetupOptions } from './setups.js';
import type { Observation } from './timeline-probe.js';
import { typicalSteps } from './typical-steps.js';
import type { Step } from './typical-steps.js';

export interface TimelineOptions extends SetupOptions {
  readonly calls: number;
}

/** Follows jobs that run alone, from the call of `run` to its result, through every message and every flush. */
export async function measureTimeline({ calls, ...options }: TimelineOptions): Promise<Row[]> {
  const rows: Row[] = [];
  for (const setup of setupsOf(options)) {
    const steps = await withResources((keep) => followJobs(setup, calls, keep));
    rows.push(
      ...steps.map(({ text, atMs }, index) => ({
        scenario: setup.name,
        metric: text,
        value: atMs,
        unit: 'ms',
        note: `+${(atMs - (steps[index - 1]?.atMs ?? 0)).toFixed(2)}`,
      })),
    );
  }
  return rows;
}

async function followJobs({ coordinators, apps, packages }: Setup, calls: number, keep: Keep): Promise<Step[]> {
  const cluster = keep(await LocalCluster.start({ coordinators, agents: 0, apps, coordinatorWrapper: withProbe }));
  const { addresses, directory } = cluster;
  const caller = keep(
    new WorkloadProcess<Caller>('caller', 'synod', { addresses, packages }, probeVariables(directory)),
  );
  await caller.call('runInLoop', calls / 2);
  const leader = await cluster.leader();
  for (const pid of [caller.pid, ...cluster.pids().values()]) await startRecording(directory, pid);
  const times = await caller.call('runWhenIdle', calls / 10);
  const steps = [...times.flatMap(stepsOfCall), ...stepsOf(await endRecording(directory, caller.pid), clientOrWorker)];
  for (const [id, pid] of cluster.pids()) {
    steps.push(...stepsOf(await endRecording(directory, pid), () => (id === leader ? 'leader' : `follower ${id}`)));
  }
  const startsMs = times.map(({ calledAtMs }) => calledAtMs);
  return typicalSteps(steps, startsMs);
}

function withProbe(_id: string, directory: string): string[] {
  return ['env', ...Object.entries(probeVariables(directory)).map((variable) => variable.join('='))];
}

function stepsOfCall({ handledAtMs, answeredAtMs }: CallTimes): Step[] {
  return [
    { text: 'worker runs the handler', atMs: handledAtMs },
    { text: 'client returns the result', atMs: answeredAtMs },
  ];
}

function stepsOf(observations: readonly Observation[], actorOf: (observation: Observation) => string): Step[] {
  return observations.flatMap((observation) =>
    describeObservation(observation).map((text) => ({
      text: `${actorOf(observation)} ${text}`,
      atMs: observation.atMs,
    })),
  );
}

/** The client and the worker share a process, and differ in the services that they call. */
function clientOrWorker(observation: Observation): string {
  return 'path' in observation && observation.path.includes('AgentService') ? 'worker' : 'client';
}
