import { services, type WireJobSpec, type WireJobSpecInput } from '@synod/wire';
import { checkChildJobs } from './check-workflow.js';

/**
 * Returns a valid spec as a coordinator would store it.
 * @throws SynodClientError `unimplemented`
 */
export function receivedSpec(given: WireJobSpecInput): WireJobSpec {
  const { SubmitJob } = services.JobService.service;
  const spec = SubmitJob.requestDeserialize(SubmitJob.requestSerialize({ spec: given })).spec as WireJobSpec;
  checkChildJobs(spec);
  const steps = spec.workflow?.steps.map(({ job }) => job as WireJobSpec) ?? [];
  for (const step of steps) step.queue ||= spec.queue || 'default';
  spec.queue ||= steps[0]?.queue ?? '';
  return spec;
}
