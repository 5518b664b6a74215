import { isDeepStrictEqual } from 'node:util';
import type { ExecTask, Task } from '@synod/jobs';
import { NO_IMAGE } from '@synod/wire';
import type { WireJobSpec, WireJobSpecInput } from '@synod/wire';

// The `onFailure` command of a command runs in the same container, unless it names another image or `none`. A stored
// task can't say "none", so the container is copied at submission, and left out again in responses. A client that
// reads a schedule, changes its image and writes it back therefore changes the image of both commands (ADR 0056).

/** Gives an `onFailure` command without an image the container of the command `parent`. Its own settings win. */
export function withInheritedContainer(job: WireJobSpec, parent: WireJobSpec): WireJobSpec {
  const { exec } = job;
  if (!exec || exec.image || !parent.exec?.image) return job;
  const { image, pull, mounts, network, podTemplate } = parent.exec;
  return {
    ...job,
    exec: {
      ...exec,
      image,
      pull: exec.pull === 'PULL_POLICY_UNSPECIFIED' ? pull : exec.pull,
      mounts: exec.mounts.length === 0 ? mounts : exec.mounts,
      network: exec.network === 'CONTAINER_NETWORK_UNSPECIFIED' ? network : exec.network,
      podTemplate: exec.podTemplate || podTemplate,
    },
  };
}

/** The inverse of {@link withInheritedContainer}, for the `onFailure` job `wire`, whose task is `own`. */
export function withoutInheritedContainer(wire: WireJobSpecInput, own: Task, parent: Task): WireJobSpecInput {
  if (own.kind !== 'exec' || parent.kind !== 'exec' || parent.image === undefined) return wire;
  if (own.image === undefined) return { ...wire, exec: { ...wire.exec, image: NO_IMAGE } };
  // Without its image, a task that runs the image's entrypoint would be empty.
  const runsEntrypoint = own.command === '' && own.script === undefined;
  if (runsEntrypoint || !isDeepStrictEqual(containerOf(own), containerOf(parent))) return wire;
  const unset = { image: undefined, pull: undefined, mounts: undefined, network: undefined, podTemplate: undefined };
  return { ...wire, exec: { ...wire.exec, ...unset } };
}

function containerOf({ image, pull, mounts, network, podTemplate }: ExecTask): readonly unknown[] {
  return [image, pull, mounts, network, podTemplate];
}
