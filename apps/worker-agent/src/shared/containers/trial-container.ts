import { randomBytes } from 'node:crypto';
import { closeSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecLimits } from '@synod/jobs';
import { messageOf } from '../platform/platform.js';
import { openUnlinked } from './container-creation.js';
import { WORK_TARGET } from './container-directories.js';
import type { ContainerOrder, Trial } from '../protocol/container-order.js';
import { containerUser } from './container-plan.js';
import { createArguments } from './create-arguments.js';
import { causeOf } from './engine-call.js';
import type { ContainerEngine } from './engine.js';
import { hasCode } from './errors.js';

// An engine's error doesn't say whose fault it is that a container can't start. A trial container does: it asks the
// same of the host as the job's container, and has nothing that the job chose. Its image is empty, so that a job with a
// broken image can't take workers out of service. It starts the engine's init program, which finds no command and exits.

const EMPTY_IMAGE = 'localhost/synod-trial:empty';
const EMPTY_TAR = Buffer.alloc(1_024);
const START_TIMEOUT_MS = 30_000;

export interface TrialPlace extends Pick<ContainerOrder, 'engine' | 'labels'> {
  /** A directory in the agent's data directory. The trial container mounts its subdirectory `trial`. */
  readonly directory: string;
}

/** Returns why the trial container can't start, or undefined if it has started. Never rejects. */
export async function runTrial(engine: ContainerEngine, trial: Trial, place: TrialPlace): Promise<string | undefined> {
  const name = `synod-trial-${randomBytes(8).toString('hex')}`;
  try {
    await createTrial(engine, name, trial, place);
    const client = engine.start(name, {});
    client.killAfter(START_TIMEOUT_MS, engine.modules.timers);
    const result = await client.result;
    return (await engine.state(name))?.phase === 'exited' ? undefined : causeOf(result);
  } catch (error) {
    return messageOf(error);
  } finally {
    // If the engine can't remove the container now, the agent's sweep does that later.
    await engine.remove(name).catch(() => undefined);
  }
}

async function createTrial(engine: ContainerEngine, name: string, trial: Trial, place: TrialPlace): Promise<void> {
  const work = join(place.directory, 'trial');
  mkdirSync(work, { recursive: true, mode: 0o700 });
  const network = trial.hasNetwork ? {} : ({ network: 'none' } as const);
  const args = createArguments(
    { engine: place.engine, labels: place.labels, gpus: trial.gpus, ...network },
    {
      name,
      imageId: await trialImage(engine, trial, work),
      command: ['/synod/no-command'],
      workDirectory: WORK_TARGET,
      user: containerUser({ uid: 0, gid: 0 }, { user: '' }, place.engine.rootless).flag,
      ownMounts: [{ source: work, target: WORK_TARGET, readOnly: false }],
      jobMounts: [],
      carriedNames: [],
      hasStdin: false,
      limits: modestLimits(trial.limits),
    },
  );
  const variables = `NVIDIA_VISIBLE_DEVICES=${trial.gpus.join() || 'void'}\n`;
  await withInput(work, Buffer.from(variables), (stdin) => engine.create(args, stdin, {}));
}

async function trialImage(engine: ContainerEngine, { fallbackImageId }: Trial, directory: string): Promise<string> {
  if ((await engine.image(EMPTY_IMAGE)) !== undefined) return EMPTY_IMAGE;
  try {
    await withInput(directory, EMPTY_TAR, (stdin) => engine.importImage(EMPTY_IMAGE, stdin));
    return EMPTY_IMAGE;
  } catch (error) {
    if (hasCode(error, 'engineFailed')) return fallbackImageId;
    throw error;
  }
}

/** Limits of the named kinds, with values that any working host accepts. */
function modestLimits(kinds: readonly string[]): ExecLimits {
  return {
    ulimits: [],
    memoryMaxBytes: kinds.includes('memory') ? 128 * 2 ** 20 : 0,
    cpuMaxPercent: kinds.includes('cpu') ? 25 : 0,
    pidsMax: kinds.includes('pids') ? 128 : 0,
    policy: 'prefer',
  };
}

async function withInput(directory: string, content: Buffer, use: (stdin: number) => Promise<void>): Promise<void> {
  const stdin = openUnlinked(directory, content);
  try {
    await use(stdin);
  } finally {
    closeSync(stdin);
  }
}
