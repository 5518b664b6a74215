import { checked } from '../convert/checks.js';
import { timingToWire } from '../convert/schedule.js';
import { specToWire } from '../convert/spec.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { workflow } from '../specs/workflow.js';

describe('an option that is undefined', () => {
  const retry = { maxAttempts: 5, notRetriedErrors: ['Declined'] };
  const defaults = { queue: 'pay', mode: 'atMostOnce', priority: 3, retry } as const;

  it.each([
    [{ queue: undefined, mode: undefined, retry: undefined }, {}],
    [{ queue: null, mode: null }, {}],
    [{ retry: { maxAttempts: undefined } }, {}],
    [{ retry: { maxAttempts: 2, notRetriedErrors: undefined } }, { retry: { ...retry, maxAttempts: 2 } }],
    [
      { priority: 0, retry: { maxAttempts: 2 } },
      { priority: 0, retry: { maxAttempts: 2 } },
    ],
  ])('keeps the default of a handler or a workflow: %p', (options, changes) => {
    const { handler: _handler, ...ofHandler } = defineHandler('charge', defaults).job(1, options as never);
    const { workflow: _workflow, ...ofWorkflow } = workflow(defaults).job(options as never);
    expect(ofHandler).toStrictEqual({ ...defaults, ...changes });
    expect(ofWorkflow).toStrictEqual({ ...defaults, ...changes });
  });

  it('is left out of labels and variables, but is refused in a filter, which would then select more jobs', () => {
    const labels = { team: 'a', customer: undefined };
    const wire = specToWire({ exec: { command: 'true', env: labels }, labels } as never);
    expect([wire.labels, wire.exec?.env]).toStrictEqual([{ team: 'a' }, { team: 'a' }]);
    expect(() => checked('JobFilter', { labels })).toThrow('labels.customer must be a string, not undefined');
  });

  it("doesn't change the timing of a schedule", () => {
    expect(timingToWire({ cron: '@daily', timeZone: undefined } as never)).toEqual(timingToWire({ cron: '@daily' }));
    expect(timingToWire({ cron: undefined, everyMs: 1_000 })).toEqual(timingToWire({ everyMs: 1_000 }));
  });
});

describe('changing an object afterwards', () => {
  it("doesn't change a job, or the defaults of its handler", () => {
    const labels = { team: 'a' };
    const letter = { to: ['north'] };
    const retry = { notRetriedErrors: ['Declined'] };
    const mail = defineHandler('mail', { labels });
    const job = mail.job(letter, { retry, onFailure: { handler: { handler: 'alert', json: letter } } });
    const before = JSON.stringify(job);
    labels.team = 'b';
    letter.to.push('south');
    retry.notRetriedErrors.pop();
    Object.assign(mail.job().labels ?? {}, { team: 'c' });
    expect(JSON.stringify(job)).toBe(before);
    expect(mail.job().labels).toEqual({ team: 'a' });
  });

  it("doesn't change the steps of a workflow", () => {
    const job = { handler: { handler: 'load', json: { table: 'orders' } } };
    const first = workflow().step('orders', job);
    job.handler.json.table = 'customers';
    const steps = first.step('customers', job).job().workflow?.steps;
    expect(steps?.map((step) => step.job.handler?.json)).toEqual([{ table: 'orders' }, { table: 'customers' }]);
  });

  it("doesn't change a request that waits to be sent or retried", () => {
    const exec = { command: 'cat', args: ['-n'], env: { A: '1' }, stdin: Buffer.from('one') };
    const wire = specToWire({ exec, labels: exec.env });
    const before = JSON.stringify(wire);
    exec.args.push('-v');
    exec.env.A = '2';
    exec.stdin.write('two');
    expect(JSON.stringify(wire)).toBe(before);
  });
});

it('a job spec may be an instance of a class with getters', () => {
  class Backup {
    readonly exec = { command: 'backup' };

    get queue(): string {
      return 'night';
    }
  }
  expect(specToWire(new Backup())).toMatchObject({ queue: 'night', exec: { command: 'backup' } });
});
