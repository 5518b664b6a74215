import { jobRecord, jobSpec } from '@synod/jobs';
import type { Command, JobId, JobRecord } from '@synod/jobs';
import { COMMAND_DECLARATIONS } from './declared-fields.js';
import type { Declaration } from './declared-fields.js';

/** A feature is something that a job has, or that happens to it. They all follow from the declarations. */
interface Feature<Subject> {
  readonly name: string;
  readonly isOf: (subject: Subject) => boolean;
}

type Fields = Readonly<Record<string, { readonly levels: Declaration }>>;

/** The optional fields of a record. A field that holds a word gives one feature for each word. */
function optionalFields(fields: Fields, prefix: string, recordOf: (job: JobRecord) => object): Feature<JobRecord>[] {
  return Object.entries(fields).flatMap(([name, shape]) => {
    if (!('isOptional' in shape)) return [];
    const valueOf = (job: JobRecord): unknown => Reflect.get(recordOf(job), name);
    const isWord = name === 'waitReason' || name === 'onDuplicate';
    if (isWord) return words(prefix + name, shape.levels, valueOf);
    return { name: prefix + name, isOf: (job) => valueOf(job) !== undefined };
  });
}

function words(name: string, field: Declaration | undefined, wordOf: (job: JobRecord) => unknown): Feature<JobRecord>[] {
  return Object.keys(field?.members ?? {}).map((word) => ({ name: `${name}=${word}`, isOf: (job) => wordOf(job) === word }));
}

const JOB_FEATURES: readonly Feature<JobRecord>[] = [
  ...optionalFields(jobSpec.fields, 'spec.', ({ spec }) => spec),
  ...optionalFields(jobRecord.fields, '', (job) => job),
  ...words('task', jobSpec.fields.task.levels, ({ spec }) => spec.task.kind),
  ...words('mode', jobSpec.fields.mode.levels, ({ spec }) => spec.mode),
  ...words('state', jobRecord.fields.state.levels, ({ state }) => state),
  ...words('origin', jobRecord.fields.firing.levels.members?.['origin'], ({ firing }) => firing?.origin),
];

/** Each command that names a job, and each way of retrying. */
const COMMAND_FEATURES: readonly Feature<Command>[] = [
  ...Object.entries(COMMAND_DECLARATIONS)
    .filter(([, { members = {} }]) => 'jobId' in members)
    .map(([type]) => ({ name: type, isOf: (command: Command) => command.type === type })),
  ...Object.keys(COMMAND_DECLARATIONS['retryJob']?.members ?? {})
    .filter((field) => field !== 'type' && field !== 'jobId')
    .map((field) => ({
      name: `retryJob.${field}`,
      isOf: (command: Command) => command.type === 'retryJob' && Reflect.get(command, field) !== undefined,
    })),
];

const FEATURE_COUNT = JOB_FEATURES.length + COMMAND_FEATURES.length;

/** The number of all pairs. The validators rule some of them out, such as a workflow with a retry policy. */
export const PAIR_COUNT = (FEATURE_COUNT * (FEATURE_COUNT - 1)) / 2;

/** Collects the pairs of features that have met on one job, at any time in its life. */
export class FeaturePairs {
  private readonly pairs = new Set<string>();
  private readonly featuresByJob = new Map<JobId, Set<string>>();

  reached(): string[] {
    return [...this.pairs];
  }

  /** Forgets the jobs, because the next log uses the same ids. */
  startLog(): void {
    this.featuresByJob.clear();
  }

  changed(job: JobRecord): void {
    for (const { name, isOf } of JOB_FEATURES) if (isOf(job)) this.add(job.jobId, name);
  }

  accepted(command: Command): void {
    if (!('jobId' in command)) return;
    for (const { name, isOf } of COMMAND_FEATURES) if (isOf(command)) this.add(command.jobId, name);
  }

  private add(jobId: JobId, feature: string): void {
    const features = this.featuresByJob.get(jobId) ?? new Set();
    if (features.has(feature)) return;
    for (const other of features) this.pairs.add(keyOf(feature, other));
    this.featuresByJob.set(jobId, features.add(feature));
  }
}

function keyOf(first: string, second: string): string {
  return first < second ? `${first} ${second}` : `${second} ${first}`;
}
