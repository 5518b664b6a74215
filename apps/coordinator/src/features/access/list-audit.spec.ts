import type { AuditRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { WireListAuditRequest } from '@synod/wire';
import type { RpcContext } from '../../api/rpc-context.js';
import { anArray, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { listAudit } from './list-audit.js';

it.each([
  ['a', aWorkflow(aStep('a'))],
  ['1', anArray(2)],
  ['each.0', aWorkflow(aStep('each', [], { items: ['x'] }))],
])('the audit log finds the records of the child job ID.%s by that name', async (name, spec) => {
  const parent = new TestParent(spec);
  const { jobId } = await parent.job(name);
  const records = [parent.jobId, jobId].map(
    (target, sequence) => ({ sequence, atMs: 1, principal: '', subject: 'job', target }) as AuditRecord,
  );
  const modules = {
    reads: { pass: () => Promise.resolve() },
    findJob: parent.findJob,
    view: { access: { audit: (isWanted: (record: AuditRecord) => boolean) => records.filter(isWanted) } },
  } as unknown as RpcContext;
  const request = { target: `${parent.jobId}.${name}`, principal: '', sinceMs: '0', before: '0', pageSize: 0 };
  const found = await listAudit(modules, request as WireListAuditRequest, { remainingMs: 1_000 } as CallContext);
  expect(found.records).toMatchObject([{ target: jobId }]);
});
