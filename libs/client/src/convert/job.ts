import { readJob } from '@synod/wire';
import type { WireJob } from '@synod/wire';
import { clientError } from '../errors.js';
import type { Job } from '../generated/api-types.js';
import { withTask } from './spec.js';

export function jobFromWire(wire: WireJob | null): Job {
  const { spec, ...job } = wire === null ? { spec: undefined } : readJob(wire);
  if (spec === undefined || !('jobId' in job))
    throw clientError('internal', 'the coordinator answered without a job: is it of a newer version?');
  return { ...job, spec: withTask(spec) };
}
