import { NEEDS_PARTS_LABEL, NEEDS_SECRETS_LABEL, services, type WireJobSpec, type WireJobSpecInput } from '@synod/wire';
import { invalid } from '../convert/checks.js';
import { checkChildJobs } from './check-workflow.js';

/**
 * Returns a spec as a coordinator would store it.
 * @throws SynodClientError `unimplemented` or `invalidArgument`
 */
export function receivedSpec(given: WireJobSpecInput): WireJobSpec {
  const { SubmitJob } = services.JobService.service;
  const spec = SubmitJob.requestDeserialize(SubmitJob.requestSerialize({ spec: given })).spec as WireJobSpec;
  if (spec.wait) throw invalid('wait', 'is only for the steps of a workflow: make it a named step');
  if (Number(spec.cleanUpTimeoutMs) > 0 && (!spec.handler || spec.mode === 'EXECUTION_MODE_AT_MOST_ONCE')) {
    throw invalid('cleanUpTimeoutMs', 'is only for handler jobs, and not for the mode atMostOnce');
  }
  checkChildJobs(spec);
  const steps = spec.workflow?.steps.map(({ job }) => job as WireJobSpec) ?? [];
  for (const { workerLabels } of [spec, ...steps]) {
    delete workerLabels[NEEDS_SECRETS_LABEL];
    delete workerLabels[NEEDS_PARTS_LABEL];
  }
  for (const step of steps) step.queue ||= spec.queue || 'default';
  spec.queue ||= steps[0]?.queue ?? '';
  return spec;
}
