import type { JobSpec } from '../../model/records/jobs/job.js';
import { anEnd, aSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';
import { aStep, aWorkflow } from '../workflows/workflows.spec-support.js';

type Changes = Partial<JobSpec>;

const RESERVED = { uniqueForMs: 60_000 };
const REPLACE = { onDuplicate: 'replace' } as const;
const CONFLICT = { refusal: { code: 'keyOfOtherHandler' } };

let driver: Driver;
beforeEach(() => {
  driver = new Driver();
  driver.raiseLevel();
  driver.open(aWorker('w1', { handlers: ['mail', 'bill'] }));
});

const task = (handler: string) => ({ kind: 'handler', handler, payload: '' }) as const;
const mail = (changes: Changes = {}): Changes => ({ uniqueKey: 'k', task: task('mail'), ...changes });
const bill = (changes: Changes = {}): Changes => ({ uniqueKey: 'k', task: task('bill'), ...changes });
const submit = (...specs: readonly Changes[]) =>
  driver.command({ type: 'submitJobs', specs: specs.map((spec) => aSpec(spec)), idempotencyKey: '' });

it.each<Changes>([{}, { onDuplicate: 'drop' }, RESERVED])(
  'a job with %j is refused if a pending job of another handler has its key',
  (changes) => {
    const jobId = driver.submitOne(mail());
    expect(submit(bill(changes))).toEqual(
      refused({ code: 'keyOfOtherHandler', uniqueKey: 'k', queue: 'default', handler: 'bill', jobId }),
    );
    expect(submit(mail(changes))).toMatchObject({ jobIds: [jobId], duplicates: [0] });
  },
);

it.each<Changes>([REPLACE, { onDuplicate: 'cancel' }, { onDuplicate: 'allow' }, { queue: 'other' }])(
  'a job with %j runs although a pending job of another handler has its key',
  (changes) => {
    driver.submitOne(mail());
    expect(driver.job(driver.submitOne(bill(changes))).spec.task).toEqual(task('bill'));
  },
);

it('a started job of another handler refuses only the jobs that would be merged into it', () => {
  driver.assign(driver.submitOne(mail()), 'w1');
  expect(submit(bill({ onDuplicate: 'drop' }))).toMatchObject(CONFLICT);
  expect(submit(bill({ ...REPLACE, ...RESERVED }))).toMatchObject(CONFLICT);
  expect(submit(mail(RESERVED), bill())).toMatchObject(CONFLICT);
  expect(driver.job(driver.submitOne(bill())).waitReason).toBe('uniqueKey');
});

it('a reserved key refuses another handler with any policy, even after its job has ended', () => {
  const jobId = driver.submitOne(mail(RESERVED));
  expect(submit(bill(REPLACE))).toMatchObject(CONFLICT);
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('succeeded'));
  expect([submit(bill()), submit(bill(REPLACE))]).toMatchObject([CONFLICT, CONFLICT]);
  expect(submit(mail())).toMatchObject({ jobIds: [jobId] });
});

it.each<[string, Changes[]]>([
  ['two handlers', [mail(), bill()]],
  ['a handler and then a command', [mail(), { uniqueKey: 'k' }]],
  ['a command and then a handler', [{ uniqueKey: 'k' }, mail()]],
  ['a handler that was replaced', [mail(), bill(REPLACE), mail()]],
  ['a replacement of a reserved key', [mail(RESERVED), bill(REPLACE)]],
  ['two handlers with one alias', [mail({ alias: 'a', keep: {} }), bill({ uniqueKey: 'other', alias: 'a', keep: {} })]],
])('a submission with %s is refused whole', (_, specs) => {
  expect(submit({}, ...specs)).toMatchObject(CONFLICT);
  expect(driver.machine.backlog().jobs).toBe(0);
});

it('a job may be merged into a replacement of its own handler in the same submission', () => {
  driver.submitOne(mail());
  expect(submit(bill(REPLACE), bill())).toMatchObject({ duplicates: [0, 1] });
});

it("a handler and a workflow can share a job's own id, as in BullMQ, but two handlers can't", () => {
  const keep = { freesKey: true } as const;
  const flow = { ...aWorkflow(aStep('root', {}, { job: aSpec({ keep }) })), uniqueKey: 'k', ...RESERVED };
  driver.submitOne(mail({ ...RESERVED, keep }));
  expect(submit(flow)).toMatchObject({ duplicates: [0] });
  expect(submit(bill({ ...RESERVED, keep }))).toMatchObject(CONFLICT);
});
