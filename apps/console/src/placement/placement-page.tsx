import type { Placement } from '../api/types.js';
import { useLivePost } from '../live/use-live.js';
import { Field, Form, useFields } from '../components/fields.js';
import { Card, Loaded, Page } from '../components/layout.js';
import { Badge, Meter } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { here, navigate, parameter } from '../shell/router.js';
import { Ring } from './ring.js';
import { WhatIf } from './what-if.js';

const RING_PLACES = 720;

const PREFERRED: readonly Column<Placement['preferred'][number]>[] = [
  { title: 'Workers, by preference', variant: 'lead', cell: ({ workerId }) => workerId },
  { title: 'Now', variant: 'bare', cell: ({ verdict }) => <Badge word={verdict} /> },
  { title: 'Busy', cell: (it) => <Meter used={it.activeAttempts} of={it.capacity} /> },
];

export function PlacementPage() {
  const asked = { key: parameter('key') || 'customer-1', queue: parameter('queue'), handler: parameter('handler') };
  const [form, bind] = useFields(asked);
  const live = useLivePost<Placement>('/v1/placement:show', { ...asked, ringPlaces: RING_PLACES }, ['workers', 'jobs']);
  return (
    <Page title="Placement">
      <div class="columns even">
        <Card title="Where a key goes">
          <Form class="fields narrow" submit={() => navigate(here(form))}>
            <Field label="Key" required {...bind('key')} />
            <Field label="Queue" placeholder="default" {...bind('queue')} />
            <Field label="Handler" placeholder="a command" {...bind('handler')} />
            <button class="primary">Look up</button>
          </Form>
          <p role="status">
            {live.data && (
              <>
                By consistent hash, a job with the key <code>{asked.key}</code> would now go to{' '}
                <strong>{live.data.chosen || 'no worker'}</strong>.
              </>
            )}
          </p>
          <Loaded from={live}>
            {({ preferred }) => (
              <Table label="Preference list" rows={preferred} columns={PREFERRED} keyOf={({ workerId }) => workerId} />
            )}
          </Loaded>
        </Card>
        <Card title="The ring">{live.data && <Ring {...live.data} />}</Card>
      </div>
      <WhatIf queue={asked.queue} suggestions={[...new Set(live.data?.ringOwners)].sort()} />
    </Page>
  );
}
