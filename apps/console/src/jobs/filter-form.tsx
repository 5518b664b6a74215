import { useLayoutEffect, useState } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Cluster } from '../api/types.js';
import { Field, Form, Select, toggled, useFields } from '../components/fields.js';
import { navigate, parameter } from '../shell/router.js';
import { spaced } from '../text/format.js';
import { timeField } from '../text/times.js';
import { isoOf, type JobFilter } from './job-filter.js';
import { SORT_NAMES } from './job-sort.js';
import { useStateCounts } from './state-counts.js';

const STATES = ['waiting', 'ready', 'assigned', 'running', 'succeeded', 'failed', 'cancelled', 'expired'];
const SWITCHES = ['outdated', 'needsAttention'] as const;
const PARENT_FORMS = { '': 'As one job each', true: 'As their child jobs' };
const JOB_ID = /^j[0-9][0-9a-z]{15}(\.[\w-]+)*$/;

function fieldsOf({ states: _states, labels, since, until, ...others }: JobFilter) {
  const time = (text: string) => text && timeField(Date.parse(text));
  return { ...others, labels: labels.join(', '), since: time(since), until: time(until) };
}

export function FilterForm({ filter, cluster }: { filter: JobFilter; cluster: Cluster | undefined }) {
  const countOf = useStateCounts(filter, cluster);
  const given = fieldsOf(filter);
  const [values, bind, setValues] = useFields(given);
  const further = Object.entries(given).filter(
    ([name, value]) => !['text', ...SWITCHES].includes(name) && value !== '',
  );
  const [isOpen, setOpen] = useState(false);
  useLayoutEffect(() => setValues(given), [JSON.stringify(given)]);
  const apply = (changes: Partial<JobFilter & { sort: string }> = {}) => {
    const labels = values.labels.split(',').map((label) => label.trim());
    const times = { since: isoOf(values.since), until: isoOf(values.until) };
    // An order has its own states, and can't list outdated runs.
    const sort = changes.states || changes.outdated ? '' : parameter('sort');
    navigate(withQuery('/jobs', { ...values, states: filter.states, labels, ...times, sort, ...changes }));
  };
  const submit = () => (JOB_ID.test(values.text.trim()) ? navigate(path`/jobs/${values.text.trim()}`) : apply());
  return (
    <Form class="stack" submit={submit}>
      <div class="row">
        <Field label="Search jobs" type="search" placeholder="Text or job id" {...bind('text')} />
        <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          Filters
        </button>
        <button class="primary">Search</button>
      </div>
      {isOpen && (
        <div class="fields">
          <Field label="Queue" {...bind('queue')} />
          <Field label="Handler" {...bind('handler')} />
          <Field label="Unique key" {...bind('uniqueKey')} />
          <Field label="Limit key" {...bind('limitKey')} />
          <Field label="Schedule" {...bind('schedule')} />
          <Field label="For the day" type="date" {...bind('date')} />
          <Field label="Worker" {...bind('worker')} />
          <Field label="Labels" placeholder="team=red, env=prod" {...bind('labels')} />
          <Field label="Submitted since" type="datetime-local" {...bind('since')} />
          <Field label="Submitted before" type="datetime-local" {...bind('until')} />
          <Select label="Workflows and arrays" options={PARENT_FORMS} {...bind('childJobs')} />
          <Select
            label="Sort by"
            options={SORT_NAMES}
            value={parameter('sort')}
            set={(sort) => apply({ sort, states: [], outdated: '' })}
          />
        </div>
      )}
      <div class="row" role="group" aria-label="States">
        {STATES.map((state) => (
          <button
            key={state}
            type="button"
            class="small pill"
            aria-pressed={filter.states.includes(state)}
            onClick={() => apply({ states: toggled(filter.states, state) })}
          >
            {state} {countOf(state) && <strong>{countOf(state)}</strong>}
          </button>
        ))}
        {SWITCHES.map((name) => (
          <button
            key={name}
            type="button"
            class="small pill"
            aria-pressed={filter[name] !== ''}
            onClick={() => apply({ [name]: filter[name] ? '' : 'true' })}
          >
            {spaced(name)}
          </button>
        ))}
        {!isOpen &&
          further.map(([name, value]) => (
            <span key={name} class="chip busy">
              {name}: {value}
            </span>
          ))}
        {withQuery('', filter) !== '' && <a href={withBase('/jobs')}>Clear all</a>}
      </div>
    </Form>
  );
}
