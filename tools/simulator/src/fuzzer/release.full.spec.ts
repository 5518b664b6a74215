import { createJobsStateMachine, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { CheckedJobsStateMachine, JobsStateMachine } from '@synod/jobs';
import { LAST_RELEASE } from '@synod/testkit';
import { runRandomLog } from './random-log.js';
import { loadRelease, MissingCommit } from './release.js';
import { runAndCheckLastStep, runScript } from './run-script.js';
import type { Script } from './script.js';
import { shrink } from './shrink.js';
import { START_MS } from './world.js';

const releaseCommit = LAST_RELEASE.commit;

function hasRelease(): boolean {
  try {
    loadRelease(releaseCommit);
    return true;
  } catch (error) {
    if (error instanceof MissingCommit) return false;
    throw error;
  }
}

const SUBMISSION = { type: 'submitJob', input: { request: { spec: { exec: { command: 'true' } } } } };
const RAISE_LEVEL = {
  type: 'setFeatureLevel',
  input: { command: { type: 'setFeatureLevel', level: MIN_SERVING_LEVEL } },
};
const ACTIONS = [
  RAISE_LEVEL,
  SUBMISSION,
  { type: 'changeMembers', input: { members: { version: 1, members: [] } } },
  { type: 'resetTime', input: { command: { type: 'resetTime' } } },
  { type: 'restoreBackup', input: { isHeld: true } },
];
const SCRIPT: Script = {
  releaseCommit,
  options: {},
  steps: ACTIONS.map((action, index) => ({ slot: index + 1, atMs: START_MS, actions: [action] })),
};

/** A change to this prototype reaches the current state machine and its twin, so only the release can disagree. */
const current = Object.getPrototypeOf(createJobsStateMachine()) as CheckedJobsStateMachine;
const original = Object.create(null, Object.getOwnPropertyDescriptors(current)) as CheckedJobsStateMachine;

(hasRelease() ? describe : describe.skip)('a comparison with the last release', () => {
  afterEach(() => jest.restoreAllMocks());

  it.each([1, 2])('finds no difference in the random log with seed %i', async (seed) => {
    const { script, fault } = await runRandomLog(seed, { releaseCommit });
    expect(fault).toBeUndefined();
    expect(script.releaseCommit).toBe(releaseCommit);
  });

  it('finds no difference across a change of members, a reset of the time and a restore', async () => {
    expect(await runScript(SCRIPT)).toBeUndefined();
  });

  it('reports a missing event as a fault that can be shrunk and replayed', async () => {
    jest.spyOn(current, 'measureWork').mockImplementation(function (this: JobsStateMachine, ...entry) {
      const { applied, ...work } = original.measureWork.apply(this, entry);
      return { ...work, applied: { ...applied, events: applied.events.filter((event) => !('jobId' in event)) } };
    });
    const fault = { kind: 'an entry has the same result as in the release', detail: '' };
    const { script } = await shrink({ script: SCRIPT, fault }, runAndCheckLastStep);
    expect(script.steps.flatMap(({ actions }) => actions)).toEqual([RAISE_LEVEL, SUBMISSION]);
    expect(await runScript(JSON.parse(JSON.stringify(script)) as Script)).toMatchObject({ kind: fault.kind });
  });

  it('reports a difference that only the state shows', async () => {
    jest.spyOn(current, 'applyMembers').mockImplementation(function (this: JobsStateMachine, slot, members) {
      return original.applyMembers.call(this, slot, { ...members, inviteKey: 'other' });
    });
    expect(await runScript({ ...SCRIPT, releaseCommit: undefined })).toBeUndefined();
    expect(await runScript(SCRIPT)).toMatchObject({ kind: 'the state has the same hash as in the release' });
  });
});
