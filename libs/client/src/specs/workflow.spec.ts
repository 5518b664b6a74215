import { services } from '@synod/wire';
import type { WireJobSpec } from '@synod/wire';
import { specFromWire, specToWire } from '../convert/spec.js';
import { OptionalLabels } from '../middleware/optional-labels.js';
import type { JobSpec } from '../types.js';
import { collectWarnings } from '../values/warnings.spec-support.js';
import { workflow, type Workflow } from './workflow.js';

const job: JobSpec & { readonly '~result'?: { rows: number; dry: boolean } } = { handler: { handler: 'work' } };

it('the builder takes combined conditions, and checks the path that they begin with', () => {
  const flow = workflow()
    .step('a', job)
    .step('b', job, { when: 'a.rows > 0 and not a.dry == true' })
    .step('c', job, { when: 'not (a.rows > 0 or a.dry == true)' })
    // @ts-expect-error The result of `a` has no field `row`.
    .step('d', job, { when: 'a.row > 0 and a.dry == true' });
  expect(flow.job().workflow?.steps[1]?.when).toBe('a.rows > 0 and not a.dry == true');
});

it("the builder sends a step's limitKeyFrom", () => {
  const flow = workflow().step('a', { ...job, limitKeyFrom: 'item.id' }, { forEach: [{ id: 1 }] });
  expect(specToWire(flow.job()).workflow?.steps?.[0]?.job?.limitKeyFrom).toBe('item.id');
});

it('the builder sends the descriptions of a step and of a nested workflow', () => {
  const inner = workflow({ description: 'One region' }).step('a', job);
  const flow = workflow().step('a', job, { description: '加载' }).step('b', inner);
  const steps = [{ description: '加载' }, { job: { description: 'One region' } }];
  expect(specToWire(flow.job()).workflow).toMatchObject({ steps });
});

it('items keep their digits', () => {
  const flow = workflow().step('a', job, { forEach: [1234567890123456789n, '007', { id: 1 }] });
  expect(flow.job().workflow?.steps[0]?.items).toEqual(['1234567890123456789', '007', '{"id":1}']);
});

describe('a step that is a workflow', () => {
  type Loaded = { rows: number; dry: boolean };
  type ResultsOf<Flow> = Flow extends Workflow<infer Results> ? Results : never;
  type IsSame<Left, Right> = [Left, Right] extends [Right, Left] ? (0 extends 1 & Left ? false : true) : false;

  const warnings = collectWarnings();
  const list: JobSpec & { readonly '~result'?: { regions: { name: string }[]; by: { user: string } } } = {
    handler: { handler: 'list' },
  };
  const region = workflow({ params: [{ name: 'region' }, { name: 'limit' }], paramValues: { region: 'eu' } })
    .step('load', job)
    .step('parts', job, { forEach: [1, 2] })
    .step('maybe', job, { when: 'load.rows > 0' });
  const outer = workflow().step('list', list);

  it('a nested step has the type of the inner step that it returns, and a list of it with items', () => {
    const flow = outer
      .step('one', region, { result: 'load' })
      .step('none', region)
      .step('optional', region, { result: 'maybe' })
      .step('allowed', region, { result: 'load', allowFailure: true })
      .step('each', region, { result: 'load', forEach: 'list.regions' })
      .step('lists', region, { result: 'parts', forEach: ['eu'] })
      .step('gaps', region, { result: 'maybe', forEach: ['eu'] })
      .step('later', job, { when: 'one.rows > 0', forEach: 'each' });
    type Results = ResultsOf<typeof flow>;
    true satisfies IsSame<Results['one'], Loaded>;
    true satisfies IsSame<Results['none'], undefined>;
    true satisfies IsSame<Results['optional'], Loaded | undefined>;
    true satisfies IsSame<Results['allowed'], Loaded | undefined>;
    true satisfies IsSame<Results['each'], readonly Loaded[]>;
    true satisfies IsSame<Results['lists'], readonly (readonly Loaded[])[]>;
    true satisfies IsSame<Results['gaps'], readonly (Loaded | null)[]>;
    // @ts-expect-error The workflow `region` has no step `lode`.
    flow.step('x', region, { result: 'lode' });
    // @ts-expect-error The result of `list` has no field `region`.
    flow.step('x', region, { with: { region: 'list.region' } });
    // @ts-expect-error A constant is written { value: 'eu' }.
    flow.step('x', region, { with: { region: 'eu' } });
    // @ts-expect-error The inner steps are not steps of the outer workflow.
    flow.step('x', job, { needs: ['load'] });
    const paths = { a: 'list.by', b: 'list.by.user', c: 'list.regions', d: 'each.length', e: 'params.day' } as const;
    expect(flow.step('x', region, { with: paths }).job().workflow?.steps.at(-1)?.job.workflow?.paramPaths).toEqual(
      paths,
    );
  });

  it('a nested step keeps its paths, constants, result and limit on the way to the wire and back', () => {
    const flow = outer.step('each', region, {
      forEach: 'list.regions',
      with: { region: 'item.name', limit: { value: 5 } },
      result: 'load',
      maxRunning: 2,
    });
    const { requestSerialize, requestDeserialize } = services.JobService.service.SubmitJob;
    const wire = requestDeserialize(requestSerialize({ spec: specToWire(flow.job()) })).spec as WireJobSpec;
    const { workflow: task } = specFromWire(wire);
    expect(Object.keys(task ?? {})).toEqual(['steps']);
    expect(task?.steps[1]?.job.paramValues).toEqual({ limit: '5' });
    expect(task?.steps[1]).toMatchObject({
      forEach: 'list.regions',
      job: {
        params: [{ name: 'region' }, { name: 'limit' }],
        array: { maxRunning: 2 },
        workflow: { paramPaths: { region: 'item.name' }, result: 'load', steps: { length: 3 } },
      },
    });
  });

  it('the builder refuses a bare constant, and the options of a nested step on any other step', () => {
    // @ts-expect-error A constant is written { value: 5 }.
    expect(() => outer.step('x', region, { with: { limit: 5 } })).toThrow('with.limit');
    expect(() => outer.step('x', job, { needs: ['list'], result: 'load' })).toThrow(
      'only for a step that is a workflow',
    );
  });

  it('an optional label is left out if an inner step has no room for it', () => {
    const labels = (prefix: string) => Object.fromEntries(Array.from({ length: 32 }, (_, at) => [prefix + at, '']));
    const crowded = workflow({ labels: labels('a') }).step('load', { ...job, labels: labels('b') });
    const [sent] = new OptionalLabels().addTo([workflow().step('nested', crowded).job()], { tenant: 'acme' });
    expect(sent?.labels).toEqual({});
    expect(warnings).toHaveLength(1);
  });
});

it('the builder refuses a comparison with an unquoted path, and takes the same text in quotes', () => {
  const flow = workflow().step('source', job).step('copy', job);
  const mistaken = flow.step('discard', job, { when: 'source.rows != copy.rows' });
  expect(() => mistaken.job()).toThrow(/with the text "copy.rows".*put it in quotes/);
  expect(() => workflow().step('nested', mistaken)).toThrow('copy.rows');
  expect(flow.step('discard', job, { when: 'source.rows != "copy.rows"' }).job().workflow?.steps).toHaveLength(3);
});
