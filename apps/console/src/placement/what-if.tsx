import type { Simulation } from '../api/types.js';
import { useLivePost } from '../live/use-live.js';
import { Field, Form, Select, useFields } from '../components/fields.js';
import { Card, Facts, Loaded } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { here, navigate, parameter } from '../shell/router.js';
import { number, percent } from '../text/format.js';
import { POLICIES } from './policies.js';

const EFFECTS: readonly Column<Simulation['workers'][number]>[] = [
  { title: 'Worker', variant: 'lead', cell: ({ workerId }) => workerId },
  { title: 'Change', variant: 'bare', cell: ({ change }) => <Badge word={change} /> },
  { title: 'Share of keys', cell: (it) => `${percent(it.shareBefore)} → ${percent(it.shareAfter)}` },
  { title: 'Next jobs', cell: (it) => `${number(it.jobsBefore)} → ${number(it.jobsAfter)}` },
];

const MOVES: readonly Column<Simulation['moves'][number]>[] = [
  { title: 'Key', variant: 'lead', cell: ({ key }) => <code>{key}</code> },
  { title: 'From', cell: ({ from }) => from || 'nobody' },
  { title: 'To', cell: ({ to }) => to || 'nobody' },
];

export function WhatIf({ queue, suggestions }: { queue: string; suggestions: readonly string[] }) {
  const asked = { add: parameter('add'), remove: parameter('remove'), policy: parameter('policy') };
  const [form, bind] = useFields(asked);
  const isAsked = Object.values(asked).some(Boolean);
  const request = {
    queue,
    add: Number(asked.add),
    remove: asked.remove.split(/[\s,]+/).filter(Boolean),
    placement: asked.policy || undefined,
  };
  const live = useLivePost<Simulation>('/v1/placement:simulate', isAsked ? request : undefined);
  return (
    <Card title="What a change would move">
      <Form class="fields narrow" submit={() => navigate(here(form))}>
        <Field label="Workers that join" type="number" placeholder="0" {...bind('add')} />
        <Field
          label="Workers that leave"
          placeholder="ids, with commas"
          suggestions={suggestions}
          {...bind('remove')}
        />
        <Select label="Policy" options={{ '': 'As it is', ...POLICIES }} {...bind('policy')} />
        <button class="primary">Simulate</button>
      </Form>
      {isAsked ? (
        <Loaded from={live}>{(it) => <Effects {...it} />}</Loaded>
      ) : (
        <p class="muted">A simulation changes nothing in the cluster.</p>
      )}
    </Card>
  );
}

function Effects(it: Simulation) {
  const figures = {
    'All keys that move': (
      <>
        {percent(it.movedShare)}
        <small>the least possible: {percent(it.leastShare)}</small>
      </>
    ),
    'Keys in use that move': `${number(it.movedKeys)} of ${number(it.keys)}`,
    'Ready jobs that move': `${number(it.movedJobs)} of ${number(it.jobs)}`,
    'Running on leavers': number(it.attemptsLeaving),
  };
  return (
    <>
      <div role="status">
        <Facts variant="figures" of={figures} />
      </div>
      <Table label="Effect on workers" rows={it.workers} columns={EFFECTS} keyOf={({ workerId }) => workerId} />
      {it.moves.length > 0 && <Table label="Keys that move" rows={it.moves} columns={MOVES} keyOf={({ key }) => key} />}
    </>
  );
}
