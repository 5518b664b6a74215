import type { WireJobInput, WireJobSpecInput, WireValueRefInput } from '@synod/wire';

/** Returns the references to payloads and results in a converted job. They are the job's own objects, not copies. */
export function payloadAndResultRefs({ spec, attempts = [], journal }: WireJobInput): WireValueRefInput[] {
  const refs = payloadRefs(spec);
  for (const { resultRef } of attempts) if (resultRef) refs.push(resultRef);
  for (const { valueRef, children = [] } of journal?.entries ?? []) {
    if (valueRef) refs.push(valueRef);
    for (const { resultRef } of children) if (resultRef) refs.push(resultRef);
  }
  return refs;
}

/** Returns the references to the payloads of a converted spec, its steps and its `onFailure` job. */
export function payloadRefs(spec: WireJobSpecInput | null | undefined): WireValueRefInput[] {
  const refs: WireValueRefInput[] = [];
  if (spec?.handler?.payloadRef) refs.push(spec.handler.payloadRef);
  if (spec?.onFailure?.handler?.payloadRef) refs.push(spec.onFailure.handler.payloadRef);
  for (const { job } of spec?.workflow?.steps ?? []) if (job?.handler?.payloadRef) refs.push(job.handler.payloadRef);
  return refs;
}

export function outputRefs({ attempts = [] }: WireJobInput): WireValueRefInput[] {
  const refs: WireValueRefInput[] = [];
  for (const { outputs = [] } of attempts) for (const { value } of outputs) if (value) refs.push(value);
  return refs;
}
