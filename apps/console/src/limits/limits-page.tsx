import { may } from '../api/session.js';
import type { Limit } from '../api/types.js';
import { DialogButton } from '../components/dialog.js';
import { Loaded, Page } from '../components/layout.js';
import { LinkTo, Separated, Usage } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { number } from '../text/format.js';
import { LimitEditor } from './limit-editor.js';
import { limitsText, rateText } from './limit-text.js';
import { PauseBadge } from './pause-badge.js';
import { PauseOrResume } from './pause-buttons.js';
import { scopeOfLimit } from './scope.js';
import { useLimits } from './use-limits.js';

const COLUMNS: readonly Column<Limit>[] = [
  { title: 'Limit', variant: 'lead', cell: ({ name }) => <LinkTo section="limits" id={name} /> },
  {
    title: 'State',
    variant: 'bare',
    cell: (limit) => (
      <>
        <PauseBadge pause={limit} /> {limit.pauseReason}
      </>
    ),
  },
  {
    title: 'Queues',
    cell: ({ settings }) => (
      <Separated items={settings?.queues ?? []}>{(queue) => <LinkTo section="queues" id={queue} />}</Separated>
    ),
  },
  { title: 'Running', cell: ({ running, settings }) => <Usage used={running} limit={settings?.maxRunning} /> },
  { title: 'Rate', cell: ({ settings }) => settings?.rate && rateText(settings.rate) },
  { title: 'Each key', cell: ({ settings }) => limitsText(settings?.maxRunningPerKey, settings?.ratePerKey) },
  { title: 'Ready', variant: 'number', cell: ({ ready }) => number(ready) },
  { title: 'Actions', variant: 'buttons', cell: (it) => <PauseOrResume scope={scopeOfLimit(it)} pause={it} /> },
];

export function LimitsPage() {
  const live = useLimits();
  return (
    <Page
      title="Limits"
      actions={
        may('setLimit') && (
          <DialogButton class="primary" dialog={<LimitEditor />}>
            New limit
          </DialogButton>
        )
      }
    >
      <div class="card stack">
        <Loaded from={live}>
          {({ limits }) => (
            <Table
              label="Limits"
              rows={limits}
              columns={COLUMNS}
              keyOf={({ name }) => name}
              empty="No named limit to show. A named limit counts the jobs of several queues together, and pauses a key in all of them."
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}
