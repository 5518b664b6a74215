// A library may give a job the limit key of the request or job that sends it. That key can differ between two
// submissions of the same work, so the library marks it, and an idempotency key ignores it. No stored spec has the mark.
import { SpecsHasher, withoutTraceContext } from '@synod/jobs';
import type { JobSpec, SubmitJobs } from '@synod/jobs';
import type { WireJobSpec } from '@synod/wire';

/** Hashes the jobs of a submission without their inherited limit keys. It does no work until a job has such a key. */
export class ContextFreeHasher {
  private hasher: SpecsHasher | undefined;
  private readonly unhashed: JobSpec[] = [];
  private last: JobSpec | undefined;

  /** Adds a valid spec, which was read from `wire`. */
  add(spec: JobSpec, wire: WireJobSpec): void {
    if (hasInheritedKey(wire)) {
      this.hasher ??= new SpecsHasher();
      this.last = withoutInheritedKeys(spec, wire);
    } else {
      this.last = spec;
    }
    this.addSame();
  }

  /** Adds one more job with the same spec as the previous job. */
  addSame(): void {
    if (this.last !== undefined) this.unhashed.push(this.last);
    if (this.hasher === undefined) return;
    for (const spec of this.unhashed.splice(0)) this.hasher.add(withoutTraceContext(spec));
  }

  /** Returns the field for the command, or undefined if no job has an inherited key. */
  finish(): Pick<SubmitJobs, 'contextFreeHash'> | undefined {
    return this.hasher && { contextFreeHash: this.hasher.finish() };
  }
}

function hasInheritedKey(wire: WireJobSpec | null | undefined): boolean {
  if (!wire) return false;
  if (wire.limitKeyInherited || hasInheritedKey(wire.onFailure)) return true;
  return wire.workflow?.steps.some(({ job }) => hasInheritedKey(job)) ?? false;
}

function withoutInheritedKeys<Spec extends JobSpec>(spec: Spec, wire: WireJobSpec | null | undefined): Spec {
  if (!wire) return spec;
  const { limitKey, task, onFailure } = spec;
  const steps =
    task.kind === 'workflow' &&
    task.steps.map((step, index) => ({
      ...step,
      job: withoutInheritedKeys(step.job, wire.workflow?.steps[index]?.job),
    }));
  return Object.assign({}, spec, {
    limitKey: wire.limitKeyInherited ? undefined : limitKey,
    task: steps ? { ...task, steps } : task,
    onFailure: onFailure && withoutInheritedKeys(onFailure, wire.onFailure),
  });
}
