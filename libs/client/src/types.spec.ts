import type {
  ReadAttempt,
  ReadEvent,
  ReadExecLimits,
  ReadExecTask,
  ReadGetJobLogsResponse,
  ReadHandlerTask,
  ReadHttpTask,
  ReadJob,
  ReadJobSpec,
  ReadMember,
  ReadPlacementOptions,
  ReadQueue,
  ReadQueueSettings,
  ReadRetryPolicy,
  ReadScheduleSpec,
  ReadWorker,
} from '@synod/wire';
import type * as types from './index.js';
import type { ScheduleSpec, ScheduleTiming } from './schedules/schedule-types.js';

type Forgotten<Published, Read> = Exclude<keyof Read, keyof Published>;
type KeyOfAny<Union> = Union extends unknown ? keyof Union : never;

it('the published types have every field of the schema: the compiler names any missing field', () => {
  const forgotten = {
    attempt: new Set<Forgotten<types.Attempt, ReadAttempt>>(),
    event: new Set<Forgotten<types.JobEvent, ReadEvent>>(),
    exec: new Set<Forgotten<types.ExecTaskSpec, ReadExecTask>>(),
    handler: new Set<Forgotten<types.HandlerTaskSpec, ReadHandlerTask>>(),
    http: new Set<Forgotten<types.HttpTaskSpec, ReadHttpTask>>(),
    job: new Set<Forgotten<types.Job, ReadJob>>(),
    limits: new Set<Forgotten<types.ExecLimits, ReadExecLimits>>(),
    log: new Set<Forgotten<types.LogChunk, ReadGetJobLogsResponse>>(),
    member: new Set<Forgotten<types.ClusterMember, ReadMember>>(),
    placement: new Set<Forgotten<types.PlacementOptions, ReadPlacementOptions>>(),
    queue: new Set<Forgotten<types.Queue, ReadQueue>>(),
    queueSettings: new Set<Forgotten<types.QueueSettings, ReadQueueSettings>>(),
    retry: new Set<Forgotten<types.RetryPolicy, ReadRetryPolicy>>(),
    schedule: new Set<Exclude<Forgotten<ScheduleSpec, ReadScheduleSpec>, KeyOfAny<ScheduleTiming>>>(),
    spec: new Set<Exclude<Forgotten<types.JobSpec, ReadJobSpec>, 'limitKeyInherited'>>(),
    worker: new Set<Forgotten<types.Worker, ReadWorker>>(),
  };
  const none: Readonly<Record<keyof typeof forgotten, ReadonlySet<never>>> = forgotten;
  expect(Object.values(none).every((names) => names.size === 0)).toBe(true);
});
