import type { Command, CommandEnvelope, HandlerTask, JobsOptions, JobSpec } from '@synod/jobs';
import { createJobsStateMachine, MAX_FEATURE_LEVEL, restoreJobsStateMachine, SECRET_COLUMN } from '@synod/jobs';
import { contractError } from '../contracts.spec-support.js';
import { GOLDEN_COMMANDS } from './golden/golden.spec-support.js';
import { decodeStateRecord, encodeStateChange, encodeStateRecord, recordHasSecrets } from '../index.js';

const OPTIONS: Partial<JobsOptions> = { generation: 1 };
const ALL = { states: [], queue: '' };

/**
 * Builds a state machine from a fixed set of commands. Its state holds a job, a worker, a node, an idempotency key, and
 * one stored command reply of each kind.
 */
function goldenMachine() {
  const machine = createJobsStateMachine(OPTIONS);
  const kept = GOLDEN_COMMANDS.filter(
    ({ envelope: { body } }) => !['closeWorker', 'deregisterNode'].includes(body.type),
  );
  const origin = { nodeId: 'c1', incarnation: 3, acknowledgedBelow: 1 };
  for (const [at, { envelope }] of kept.entries()) {
    const numbered: CommandEnvelope = { ...envelope, origin: { ...origin, sequence: at + 1 } };
    machine.apply(at + 1, [numbered]);
  }
  const job = machine.listJobs({ states: [], queue: '' }, undefined, 1)[0];
  const assignment = { jobId: job?.jobId ?? '', jobRevision: job?.revision ?? 0, workerId: 'w1', workerIncarnation: 2 };
  const assign = { ...(kept[0] as (typeof kept)[number]).envelope, origin: { ...origin, sequence: 50 } };
  machine.apply(kept.length + 1, [{ ...assign, body: { type: 'assignJobs', assignments: [assignment] } }]);
  return machine;
}

/** Builds a state machine of the newest feature level, with one packed job. */
function machineWithPack(task: Partial<HandlerTask>) {
  const machine = createJobsStateMachine(OPTIONS);
  const { envelope } = GOLDEN_COMMANDS[0] as (typeof GOLDEN_COMMANDS)[number];
  const [golden] = goldenMachine().listJobs(ALL, undefined, 1);
  const spec = { ...golden?.spec, task: { kind: 'handler', handler: 'mail', payload: '', ...task } } as JobSpec;
  const bodies: Command[] = [
    { type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL },
    { type: 'submitJobs', specs: [spec], idempotencyKey: '' },
  ];
  for (const [at, body] of bodies.entries()) {
    const origin = { nodeId: 'c1', incarnation: 1, sequence: at + 1, acknowledgedBelow: 1 };
    machine.apply(at + 1, [{ ...envelope, origin, body }]);
  }
  machine.prepareChanges(Infinity);
  return machine;
}

const bytesOf = (text: string) => new Uint8Array(Buffer.from(text, 'utf8'));

describe('a checkpoint record', () => {
  it('is the same when it is read again, and restores the state to its hash', () => {
    const machine = goldenMachine();
    const encoded = Array.from(machine.records(), encodeStateRecord);
    const records = encoded.map(decodeStateRecord);
    expect(records).toEqual([...machine.records()]);
    const restored = restoreJobsStateMachine(OPTIONS, machine.appliedSlot, records, machine.stateHash());
    restored.checkInvariants();
    const changes = machine.takeChanges().map(encodeStateChange);
    const text = ({ key, bytes }: { key: string; bytes: Uint8Array | undefined }) =>
      `${key} ${Buffer.from(bytes ?? []).toString('hex')}`;
    expect(changes.map(text).sort()).toEqual(encoded.map(text).sort());
  });

  it('with packed jobs has a format of its own, and restores the state to its hash', () => {
    const machine = machineWithPack({ payload: 'AP8A' });
    const encoded = Array.from(machine.records(), encodeStateRecord);
    expect(encoded.filter(({ bytes }) => bytes[0] === 3).map(({ key }) => key)).toEqual(['j/00000000001']);
    const records = encoded.map(decodeStateRecord);
    restoreJobsStateMachine(OPTIONS, machine.appliedSlot, records, machine.stateHash()).checkInvariants();
  });

  it('has secrets if a packed job has one, and not if its payload only looks like the mark of one', () => {
    const hasSecrets = (task: Partial<HandlerTask>) =>
      Array.from(machineWithPack(task).records(), encodeStateRecord).some(recordHasSecrets);
    expect(hasSecrets({ payload: 'AP8A', secretPayload: true })).toBe(true);
    expect(hasSecrets({ payload: Buffer.from(SECRET_COLUMN).toString('base64') })).toBe(false);
  });

  it('is read from the middle of a larger buffer', () => {
    const { bytes } = encodeStateRecord({ key: 'c', value: [1, 'ü'] });
    const large = new Uint8Array(Buffer.concat([bytesOf('noise'), bytes, bytesOf('noise')]));
    expect(decodeStateRecord({ key: 'c', bytes: large.subarray(5, 5 + bytes.length) }).value).toEqual([1, 'ü']);
  });

  it('that is gone has no bytes, and one that is null or empty has', () => {
    expect(encodeStateChange({ key: 'j/1', value: undefined })).toEqual({ key: 'j/1', bytes: undefined });
    expect(encodeStateChange({ key: 'j/1', value: null }).bytes).toBeDefined();
  });

  it.each([
    ['of another format', '\u0009[]', 'unknownRecord'],
    ['of version 0.1, which only a migration reads', '\u0001[]', 'damagedRecord'],
    ['of nothing', '', 'damagedRecord'],
    ['of zeros', '\0\0', 'damagedRecord'],
    ['without a value', '\u0001', 'damagedRecord'],
    ['that was cut off', '\u0001[1,', 'damagedRecord'],
  ])('%s is refused', (_, text, code) => {
    expect(contractError(() => decodeStateRecord({ key: 'c', bytes: bytesOf(text) })).code).toBe(code);
  });
});
