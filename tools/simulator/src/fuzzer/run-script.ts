import { TypedError } from '@synod/base';
import { JobsError } from '@synod/jobs';
import { ACTION_TYPES } from './actions/index.js';
import { drain } from './checks/drain.js';
import { Cluster } from './cluster/cluster.js';
import { faultOf } from './fault.js';
import type { Fault } from './fault.js';
import type { Action, Script, Step } from './script.js';

/** Runs a script, drains the cluster, and returns the first fault. */
export async function runScript({ releaseCommit, options, steps }: Script): Promise<Fault | undefined> {
  const cluster = new Cluster(options, { releaseCommit });
  try {
    for (const step of steps) await runStep(cluster, step);
    await drain(cluster);
    return undefined;
  } catch (error) {
    return faultOf(error);
  }
}

/** Like `runScript`, but several times faster: it checks the replicas only in the last step, and doesn't drain. */
export async function runAndCheckLastStep({ releaseCommit, options, steps }: Script): Promise<Fault | undefined> {
  const cluster = new Cluster(options, { releaseCommit });
  try {
    for (const step of steps) {
      cluster.checksReplicas = step === steps.at(-1);
      await runStep(cluster, step);
    }
    return undefined;
  } catch (error) {
    return faultOf(error);
  }
}

/** Runs the actions of a step concurrently. Returns the refusal of each action, if it had one. Rejects with a fault. */
export async function runStep(cluster: Cluster, step: Step): Promise<readonly unknown[]> {
  cluster.skipTo(step.slot);
  cluster.step = step;
  const outcomes = await Promise.allSettled(step.actions.map((action) => runAction(cluster, action)));
  cluster.throwIfFailed();
  return outcomes.map((outcome) => {
    if (outcome.status === 'fulfilled') return undefined;
    if (!isRefusal(outcome.reason)) throw outcome.reason;
    return outcome.reason;
  });
}

async function runAction(cluster: Cluster, { type, input }: Action): Promise<void> {
  const actionType = ACTION_TYPES[type];
  if (actionType === undefined) throw new TypeError(`there is no type of action named ${type}`);
  await actionType.run(cluster, input);
}

/** A `JobsError` reports a damaged checkpoint or record, which nothing here has damaged. */
function isRefusal(error: unknown): error is Error {
  return error instanceof TypedError && !(error instanceof JobsError);
}
