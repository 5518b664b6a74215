import { withoutSecrets } from '@synod/jobs';
import type { JobSpec } from '@synod/jobs';
import { HTTP_HEADERS_MAX } from '@synod/wire';
import type { WireExecTaskInput, WireJobSpecInput, WireWorkflowTaskInput } from '@synod/wire';
import { assignmentToWire } from '../workers/attempts.js';
import { overTheWire, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';

const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const command = (exec: WireExecTaskInput = {}): WireJobSpecInput => ({ exec: { command: 'true', ...exec } });
const FILES = [{ sha256: 'a'.repeat(64), paths: [] }];

describe('the on-failure command of a workflow', () => {
  const readWorkflow = (shared: WireWorkflowTaskInput, own?: WireExecTaskInput) =>
    read({ queue: 'etl', workflow: { ...shared, steps: [{ name: 'a', job: command() }] }, onFailure: command(own) });

  it('inherits no directory and no secret files if it may go to other workers', () => {
    const workflow = { cwd: '/srv', secrets: { C: 'c' }, env: { A: '1' }, steps: [{ name: 'a', job: command() }] };
    const { onFailure } = read({ workerLabels: { role: 'db' }, workflow, onFailure: command() });
    expect(onFailure?.task).toEqual(read(command({ env: { A: '1' } })).task);
  });

  it('inherits what the steps inherit, except for the queue, and reads back the same', () => {
    const shared = { secretEnv: ['A'], secrets: { C: 'c' }, cwd: '/srv', image: 'alpine' };
    const spec = readWorkflow({ ...shared, env: { A: '1', B: '1' } }, { env: { B: '2' } });
    expect(spec.onFailure).toMatchObject({ queue: 'default', task: { ...shared, env: { A: '1', B: '2' } } });
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it('keeps its own files and the host', () => {
    const spec = readWorkflow({ cwd: '/srv', image: 'alpine' }, { files: FILES, image: 'none' });
    expect(spec.onFailure?.task).toEqual(read(command({ files: FILES })).task);
  });

  it('hides a value in the steps too if it marks the value as secret', () => {
    const spec = readWorkflow({ env: { KEY: 'hunter2' } }, { secretEnv: ['KEY'] });
    expect(JSON.stringify(withoutSecrets(spec))).not.toContain('hunter2');
  });
});

describe('the on-failure command of a command in a container', () => {
  const mounts = [{ source: '/srv', target: '/data' }];
  const container = { image: 'a', mounts, network: 'CONTAINER_NETWORK_NONE' } as const;
  const readCommand = (own: WireExecTaskInput) => read({ ...command(container), onFailure: command(own) });

  function containerOf({ onFailure }: JobSpec): unknown[] {
    const task = onFailure?.task;
    return task?.kind === 'exec' ? [task.image, task.mounts, task.network] : [];
  }

  it.each<[WireExecTaskInput, unknown[]]>([
    [{}, ['a', mounts, 'none']],
    [{ network: 'CONTAINER_NETWORK_BRIDGE' }, ['a', mounts, 'bridge']],
    [{ image: 'a' }, ['a', undefined, undefined]],
    [{ image: 'b' }, ['b', undefined, undefined]],
    [{ image: 'none' }, [undefined, undefined, undefined]],
    [{ ...container, command: '' }, ['a', mounts, 'none']],
  ])('with %j has the container %j, and reads back the same', (own, wanted) => {
    const spec = readCommand(own);
    expect(containerOf(spec)).toEqual(wanted);
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it('follows an edit of the image', () => {
    const shown = jobSpecToWire(readCommand({}));
    expect(containerOf(read({ ...shown, exec: { ...shown.exec, image: 'b' } }))).toEqual(['b', mounts, 'none']);
  });
});

it('a worker accepts an on-failure request that has no room for the headers of its run', () => {
  const headers = Object.fromEntries(Array.from({ length: HTTP_HEADERS_MAX }, (_, index) => [`h${index}`, 'x']));
  const inputs = { schedule: { scheduleId: 's', nominalMs: 1 }, date: '1970-01-01' };
  const spec = { ...read({ http: { url: 'https://example.org/', headers } }), inputs };
  const wire = assignmentToWire({ jobId: 'j1', attempt: 1, fencingToken: { generation: 0, counter: 1 }, spec });
  expect(jobSpecFromWire(overTheWire('Assignment', wire).spec!).task).toMatchObject({ headers });
});
