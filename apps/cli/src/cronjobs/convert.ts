import { literalKeysOfSchedule, type Fields } from '@synod/job-file';
import { commandOf } from './command.js';
import type { ImageDefaults } from './image-defaults.js';
import { jobRulesOf } from './job-rules.js';
import type { CronJob, JobSpec, Metadata } from './manifest.js';
import { podTemplateOf } from './pod-template.js';
import type { Report } from './report.js';
import { splitResources, unlessEmpty } from './resources.js';
import { catchUpOf, timingOf } from './timing.js';

/** A CronJob in Synod's terms, before its queue and its template have names. */
export interface Converted {
  readonly schedule: Fields;
  readonly job: Fields;
  readonly template: Fields;
  /** The Job's `activeDeadlineSeconds`, which limits a whole run. */
  readonly deadlineSeconds: number | undefined;
}

/** Finds a service account of the CronJob's namespace in the input. */
type FindAccount = (name: unknown) => Fields | undefined;

const OVERLAPS: Record<string, string> = { Allow: 'allowAll', Forbid: 'bufferOne', Replace: 'cancelOther' };
const PULL_POLICIES: Record<string, string> = { Always: 'always', IfNotPresent: 'missing', Never: 'never' };
const DEFAULT_GRACE_SECONDS = 30;
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Converts a CronJob. Each of its fields is used, or ends up in the report. */
export function convert(
  cronJob: CronJob,
  fromImage: ImageDefaults | undefined,
  findAccount: FindAccount,
  report: Report,
): Converted {
  const { apiVersion: _version, kind: _kind, status: _status, metadata = {}, spec = {}, ...unknown } = cronJob;
  const {
    schedule = '',
    timeZone,
    concurrencyPolicy,
    startingDeadlineSeconds,
    suspend,
    successfulJobsHistoryLimit,
    failedJobsHistoryLimit,
    jobTemplate: { metadata: jobMetadata = {}, spec: jobSpec = {}, ...unknownInTemplate } = {},
    ...unknownInSpec
  } = spec;
  report.refuseFields(unknown, '');
  report.refuseFields(unknownInSpec, 'spec.');
  report.refuseFields(unknownInTemplate, 'jobTemplate.');
  const overlap = overlapOf(concurrencyPolicy, startingDeadlineSeconds, report);
  if (suspend) report.notes.push('has suspend: true, so leave its schedule paused');
  if ((successfulJobsHistoryLimit ?? failedJobsHistoryLimit) !== undefined)
    report.notes.push('successfulJobsHistoryLimit and failedJobsHistoryLimit are left out: keepRuns sets what is kept');
  noteMetadata(metadata, report);
  noteMetadata(jobMetadata, report);

  const timing = timingOf(schedule, timeZone, report);
  const { job, template } = convertPod(jobSpec.template ?? {}, fromImage, findAccount, report);
  const labels = unlessEmpty({ ...metadata.labels, ...jobMetadata.labels });
  // The import keeps the CronJob's timing and command. If job files refuse either, x-synod-ignore lists its key.
  const { command = '', args = [] } = job.exec;
  const ignored = literalKeysOfSchedule({
    ...(timing.cron && { cron: timing.cron }),
    job: { exec: { command, args } },
  });
  return {
    schedule: { paused: true, ...timing, overlap, ...catchUpOf(timing, startingDeadlineSeconds, report), ...ignored },
    job: { ...job, ...jobRulesOf(jobSpec, report), labels },
    template,
    deadlineSeconds: jobSpec.activeDeadlineSeconds,
  };
}

/** With `Forbid`, Kubernetes starts a missed run when the active one ends, unless its starting deadline has passed. */
function overlapOf(policy: string | undefined, startingDeadlineSeconds: number | undefined, report: Report) {
  if (policy === 'Forbid' && startingDeadlineSeconds !== undefined) {
    report.notes.push('concurrencyPolicy Forbid skips a run for good: write overlap: bufferOne to start it late');
    return 'skip';
  }
  const overlap = OVERLAPS[policy || 'Allow'];
  if (overlap === undefined) report.problems.push('spec.concurrencyPolicy must be Allow, Forbid or Replace');
  return overlap;
}

/** Divides a pod's settings between the job and its template. */
function convertPod(
  pod: NonNullable<JobSpec['template']>,
  fromImage: ImageDefaults | undefined,
  findAccount: FindAccount,
  report: Report,
) {
  const { spec = {} } = pod;
  const { containers: [container = {}] = [], terminationGracePeriodSeconds = DEFAULT_GRACE_SECONDS } = spec;
  const { image = '', imagePullPolicy, command: _command, args: _args, resources, ...kept } = container;
  const pull = PULL_POLICIES[imagePullPolicy || defaultPullPolicy(image)];
  if (image === '') report.problems.push('has no container with an image in jobTemplate.spec.template.spec');
  if (pull === undefined) report.problems.push('imagePullPolicy must be Always, IfNotPresent or Never');
  for (const { name } of spec.initContainers?.filter((other) => other.image === image) ?? [])
    report.notes.push(`the init container ${name} has the job's image: deploy a new version in values.yaml too`);
  const cwd = container.workingDir || fromImage?.cwd;
  if (cwd === undefined && fromImage === undefined)
    report.notes.push('has no workingDir: if its image has no WORKDIR either, it starts in /synod/work, not in /');
  const [command, ...args] = commandOf(container, fromImage?.words ?? [], report);
  const { requests, limits, inTemplate } = splitResources(resources, report);
  const account = findAccount(spec['serviceAccountName'] || spec['serviceAccount'] || 'default');
  return {
    job: {
      image,
      pull,
      exec: { command, args: unlessEmpty(args), cwd, ...limits },
      resources: unlessEmpty(requests),
      killGrace: `${terminationGracePeriodSeconds}s`,
    },
    template: podTemplateOf(pod, { ...kept, resources: inTemplate }, account, report),
  };
}

function defaultPullPolicy(image: string): string {
  const [name = '', digest] = image.split('@');
  const tag = /:([^/]*)$/.exec(name)?.[1];
  return tag === 'latest' || (tag ?? digest) === undefined ? 'Always' : 'IfNotPresent';
}

/** Reports what is lost of a CronJob's or Job's own metadata. The API server's records are of no use to a schedule. */
function noteMetadata({ annotations = {}, ownerReferences, finalizers }: Metadata, { notes }: Report): void {
  const keys = Object.keys(annotations).filter((key) => key !== LAST_APPLIED);
  if (keys.length > 0) notes.push(`annotations outside the pod are left out: ${keys.join(', ')}`);
  if (finalizers !== undefined) notes.push('finalizers are left out');
  if (ownerReferences !== undefined) notes.push('has ownerReferences: its owner may resume it, so turn it off there');
}
