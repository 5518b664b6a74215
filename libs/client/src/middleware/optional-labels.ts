import { LABEL_VALUE_MAX_CHARACTERS, LABELS_MAX, ON_FAILURE_LABELS_MAX } from '@synod/wire';
import { givenEntries } from '../convert/loose-fields.js';
import { stepJobsOf } from '../specs/inner-jobs.js';
import { isSizeRefusal } from '../stored-values/surplus-payloads.js';
import type { JobSpec } from '../types.js';
import { isUnset } from '../values/plain.js';
import { warnOnce } from '../warnings.js';

type Label = readonly [name: string, value: string];

/** The labels that middleware adds to one submission, and that must never get it refused. */
export class OptionalLabels {
  /** The names of the added labels, by the job's place in the submission, such as `3` or `3.onFailure`. */
  private readonly added = new Map<string, readonly string[]>();

  /** Returns the jobs with those of the labels that they don't have yet, and that they have room for. */
  addTo(jobs: JobSpec[], labels: Readonly<Record<string, string | undefined>>): JobSpec[] {
    const valid: Label[] = [];
    for (const [name, given] of Object.entries(labels)) {
      if (isUnset(given)) continue;
      const value = String(given);
      if (value.length <= LABEL_VALUE_MAX_CHARACTERS && !/\p{Cc}/u.test(value)) valid.push([name, value]);
      else warnOfDropped(name, `its value must be at most ${LABEL_VALUE_MAX_CHARACTERS} printable characters`);
    }
    if (valid.length === 0) return jobs;
    return jobs.map((job, index) => this.withLabels(job, String(index), valid, LABELS_MAX));
  }

  /**
   * Sends the jobs. If they are refused for their size, sends them once more without the added labels. The size can't be
   * checked beforehand, because the cluster measures the jobs as it stores them, with defaults and inherited labels.
   */
  async send<Answer>(jobs: readonly JobSpec[], send: (jobs: readonly JobSpec[]) => Promise<Answer>): Promise<Answer> {
    try {
      return await send(jobs);
    } catch (error) {
      if (this.added.size === 0 || !isSizeRefusal(error)) throw error;
    }
    const answer = await send(jobs.map((job, index) => this.withoutLabels(job, String(index))));
    for (const name of new Set([...this.added.values()].flat())) {
      warnOfDropped(name, 'the submission is too large: submit fewer jobs at once');
    }
    return answer;
  }

  private withLabels(job: JobSpec, place: string, offered: readonly Label[], maxLabels: number): JobSpec {
    const labels = Object.fromEntries(givenEntries(job.labels ?? {}, 'labels')) as Record<string, string>;
    const mostInSteps = mostLabelsInSteps(job);
    for (const [name, value] of offered) {
      if (!isUnset(labels[name])) continue;
      if (Object.keys(labels).length + mostInSteps < maxLabels) {
        labels[name] = value;
        this.added.set(place, [...(this.added.get(place) ?? []), name]);
      } else {
        warnOfDropped(name, `a job has at most ${maxLabels} labels`);
      }
    }
    const onFailure =
      job.onFailure && this.withLabels(job.onFailure, `${place}.onFailure`, offered, ON_FAILURE_LABELS_MAX);
    return Object.assign({}, job, { labels }, onFailure && { onFailure });
  }

  private withoutLabels(job: JobSpec, place: string): JobSpec {
    const added = this.added.get(place) ?? [];
    const labels = Object.fromEntries(Object.entries(job.labels ?? {}).filter(([name]) => !added.includes(name)));
    const onFailure = job.onFailure && this.withoutLabels(job.onFailure, `${place}.onFailure`);
    return Object.assign({}, job, { labels }, onFailure && { onFailure });
  }
}

/** Returns the most labels that a step has apart from the job's. An inner step inherits those of its nested workflow. */
function mostLabelsInSteps(job: JobSpec): number {
  const counts = stepJobsOf(job).map((step) => Object.keys(step.labels ?? {}).length + mostLabelsInSteps(step));
  return counts.reduce((most, count) => Math.max(most, count), 0);
}

function warnOfDropped(name: string, reason: string): void {
  warnOnce('SYNOD_LABEL_DROPPED', `${name} ${reason}`, `The label ${name} was left out, because ${reason}.`);
}
