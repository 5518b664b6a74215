import type { Job, Output, SynodClient, ValueRef } from '@synod/client';

/** A stored output, and the job through which it is read. */
export interface JobOutput extends Output {
  readonly jobId: string;
  /** The output's path, after the names of its step and item. */
  readonly path: string;
  readonly value: ValueRef;
}

export interface FoundOutputs {
  readonly outputs: JobOutput[];
  /** The jobs that declare outputs but have none to download, each with the reason. */
  readonly gaps: string[];
}

/** Lists the outputs of a job, or of all steps and items of a workflow or an array. */
export async function findOutputs(client: SynodClient, root: Job): Promise<FoundOutputs> {
  const found: FoundOutputs = { outputs: [], gaps: [] };
  async function visit(job: Job, parts: readonly string[]): Promise<void> {
    const { jobId, spec, attempts } = job;
    // Without this, every task of a large array would be listed in vain.
    if (spec.workflow === undefined && !spec.exec?.outputs?.length) return;
    if (job.parts !== undefined) {
      for await (const child of client.list({ parent: jobId, view: 'full' }))
        await visit(child, [...parts, child.part ?? '']);
      return;
    }
    const outputs = attempts.at(-1)?.outputs ?? [];
    for (const { path, value, ...kind } of outputs) {
      if (value !== undefined) found.outputs.push({ ...kind, jobId, path: [...parts, path].join('/'), value });
    }
    if (outputs.length === 0 && !job.skipped) found.gaps.push(gapText([root.jobId, ...parts].join('.'), job));
  }
  await visit(root, []);
  return found;
}

function gapText(name: string, { state }: Job): string {
  if (state === 'succeeded') return `the record of the outputs of job ${name} is no longer kept`;
  return `job ${name} has no outputs, because it has not succeeded: its state is ${state}`;
}
