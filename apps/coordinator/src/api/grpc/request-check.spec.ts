import { loadWire } from '@synod/wire';
import { REQUEST_LIMITS, scanRequest } from '../large-messages/scan-request.js';
import { decodedBytesOf, requestCheck } from './request-check.js';

it('the check of a request remembers the memory that each request will take', () => {
  const encode = (length: number) =>
    loadWire().messages.SubmitJobsRequest.serialize({
      specs: Array.from({ length }, () => ({ exec: { command: 'true' } })),
    });
  const requests = [encode(1), encode(1_000), encode(2_000)];
  for (const request of requests) requestCheck('/synod.v1.JobService/SubmitJobs')?.(request);
  const scanned = requests.map((request) => scanRequest('SubmitJobsRequest', request, REQUEST_LIMITS));
  expect(new Set(scanned).size).toBe(3);
  expect(requests.map(decodedBytesOf)).toEqual(scanned);
});
