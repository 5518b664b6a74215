import type { ExecTask, HttpTask, JobSpec } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

// The exact bytes of the log commands added in feature level 2. See golden.spec-support.ts.

const HTTP: HttpTask = {
  kind: 'http',
  method: 'POST',
  url: 'https://example.org/h?a=1',
  headers: { 'X-A': 'b' },
  body: 'aGk=',
  expectedStatuses: [{ from: 200, to: 204 }],
  requestTimeoutMs: 30000,
  maxRedirects: 2,
};
const HTTP_TEXT =
  '{"kind":"http","method":"POST","url":"https://example.org/h?a=1","headers":{"X-A":"b"},"body":"aGk=",' +
  '"expectedStatuses":[{"from":200,"to":204}],"requestTimeoutMs":30000,"maxRedirects":2}';
const EXEC: ExecTask = {
  kind: 'exec',
  command: 'c',
  args: [],
  env: {},
  cwd: '',
  stdin: '',
  user: '',
  limits: {
    umask: 23,
    ulimits: [{ name: 'nofile', soft: 64, hard: -1 }],
    memoryMaxBytes: 1048576,
    cpuMaxPercent: 150,
    pidsMax: 9,
    policy: 'prefer',
  },
};
const EXEC_TEXT =
  '{"kind":"exec","command":"c","args":[],"env":{},"cwd":"","stdin":"","user":"","limits":{"umask":23,' +
  '"ulimits":[{"name":"nofile","soft":64,"hard":-1}],"memoryMaxBytes":1048576,"cpuMaxPercent":150,"pidsMax":9,"policy":"prefer"}}';

const specOf = (task: JobSpec['task']): JobSpec => ({
  task,
  queue: 'default',
  labels: {},
  workerLabels: {},
  placement: 'leastLoaded',
  placementKey: '',
  mode: 'oneLiveHolder',
  lostAfterMs: 10000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 5000,
  maxLostAttempts: 10,
});
const specText = (task: string): string =>
  `{"task":${task},"queue":"default","labels":{},"workerLabels":{},"placement":"leastLoaded","placementKey":"",` +
  '"mode":"oneLiveHolder","lostAfterMs":10000,"startToCloseTimeoutMs":0,"killGraceMs":5000,"maxLostAttempts":10}';

const worker = { workerId: 'w1', incarnation: 2, labels: {}, capacity: 4, runsExec: true, runsHttp: true };

export const GOLDEN_LEVEL_2_COMMANDS: readonly GoldenCommand[] = [
  golden({ type: 'setFeatureLevel', level: 2 }, '{"type":"setFeatureLevel","level":2}'),
  golden(
    { type: 'openAgentSession', worker: { ...worker, handlers: [], version: '1', host: 'a' }, held: [] },
    '{"type":"openAgentSession","worker":{"workerId":"w1","incarnation":2,"labels":{},"capacity":4,"runsExec":true,' +
      '"runsHttp":true,"handlers":[],"version":"1","host":"a"},"held":[]}',
  ),
  golden(
    { type: 'submitJobs', specs: [specOf(HTTP), specOf(EXEC)], idempotencyKey: '' },
    `{"type":"submitJobs","specs":[${specText(HTTP_TEXT)},${specText(EXEC_TEXT)}],"idempotencyKey":""}`,
  ),
  golden(
    {
      type: 'assignJobs',
      assignments: [0, 1].map((index) => ({
        jobId: `j000000000003000${index}`,
        jobRevision: 1,
        workerId: 'w1',
        workerIncarnation: 2,
      })),
    },
    '{"type":"assignJobs","assignments":[{"jobId":"j0000000000030000","jobRevision":1,"workerId":"w1","workerIncarnation":2},' +
      '{"jobId":"j0000000000030001","jobRevision":1,"workerId":"w1","workerIncarnation":2}]}',
  ),
  golden(
    {
      type: 'setWorkerScheduling',
      workerId: 'w1',
      scheduling: 'draining',
      evictAtMs: 1763800000000,
      incarnation: undefined,
      reason: 'r',
    },
    '{"type":"setWorkerScheduling","workerId":"w1","scheduling":"draining","evictAtMs":1763800000000,"reason":"r"}',
  ),
  golden({ type: 'evictWorker', workerId: 'w1' }, '{"type":"evictWorker","workerId":"w1"}'),
  golden(
    {
      type: 'setWorkerScheduling',
      workerId: 'w1',
      scheduling: 'cordoned',
      evictAtMs: undefined,
      incarnation: 2,
      reason: '',
    },
    '{"type":"setWorkerScheduling","workerId":"w1","scheduling":"cordoned","incarnation":2,"reason":""}',
  ),
  golden(
    {
      type: 'reportAttempts',
      workerId: 'w1',
      incarnation: 2,
      reports: [
        {
          jobId: 'j0000000000030000',
          attempt: 1,
          fencingToken: { generation: 1, counter: 1 },
          startedAtMs: undefined,
          finishedAtMs: 5,
          end: {
            outcome: 'lost',
            exitCode: undefined,
            signal: '',
            message: 'drained',
            result: '',
            stdoutTail: '',
            stderrTail: '',
          },
        },
      ],
    },
    '{"type":"reportAttempts","workerId":"w1","incarnation":2,"reports":[{"jobId":"j0000000000030000","attempt":1,' +
      '"fencingToken":{"generation":1,"counter":1},"finishedAtMs":5,' +
      '"end":{"outcome":"lost","signal":"","message":"drained","result":"","stdoutTail":"","stderrTail":""}}]}',
  ),
];
