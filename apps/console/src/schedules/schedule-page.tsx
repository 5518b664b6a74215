import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Decision, Schedule } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { Card, Facts, Loaded, Page } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { durationField } from '../text/durations.js';
import { containerFacts, filesOf, taskOf } from '../text/jobs.js';
import { timeOf } from '../text/times.js';
import { number } from '../text/format.js';
import { ScheduleActions } from './schedule-actions.js';
import { CATCH_UPS, OVERLAPS, reasonOf, statusOf, timingOf } from './schedule-text.js';
import { TimesPreview } from './times-preview.js';
import { Week } from './week.js';

const ORIGINS = { timer: '', trigger: 'run by hand', backfill: 'backfill', webhook: 'webhook' };

const LEDGER: readonly Column<Decision>[] = [
  {
    title: 'Nominal time',
    variant: 'lead',
    cell: ({ fromMs, throughMs }) => timeOf(fromMs) + (throughMs === fromMs ? '' : ` to ${timeOf(throughMs)}`),
  },
  {
    title: 'Became',
    variant: 'bare',
    cell: ({ outcome, count }) => (
      <>
        <Badge word={outcome} />
        {Number(count) > 1 && ` × ${number(count)}`}
      </>
    ),
  },
  {
    title: 'Why',
    variant: 'bare',
    cell: ({ origin = 'timer', reason, workdays }) =>
      [ORIGINS[origin], origin !== 'timer' && reason === 'due' ? '' : reasonOf(reason, workdays)]
        .filter(Boolean)
        .join('; '),
  },
  {
    title: 'Job',
    variant: 'bare',
    cell: ({ jobId }) =>
      jobId && (
        <span class="whole">
          <LinkTo section="jobs" id={jobId} />
        </span>
      ),
  },
];

export function SchedulePage({ scheduleId }: { scheduleId: string }) {
  const live = useLive<Schedule>(path`/v1/schedules/${scheduleId}`, ['schedules']);
  return (
    <Page
      title={scheduleId}
      badge={live.data && <Badge word={statusOf(live.data)} />}
      actions={live.data && <ScheduleActions schedule={live.data} />}
    >
      <Loaded from={live}>
        {(it) => (
          <>
            <pre class="code task" tabIndex={0}>
              {taskOf(it.spec?.job)}
            </pre>
            {it.lateSinceMs && (
              <p class="note bad">Late since {timeOf(it.lateSinceMs)}: no job has succeeded in time.</p>
            )}
            {it.paused && <p class="note warn">Paused{it.pauseReason && `: ${it.pauseReason}`}</p>}
            <Week scheduleId={scheduleId} />
            <div class="columns">
              <Card
                title="Ledger"
                actions={<a href={withBase(withQuery('/jobs', { schedule: scheduleId }))}>All its jobs</a>}
              >
                <Table
                  label="Ledger"
                  rows={it.ledger.toReversed()}
                  columns={LEDGER}
                  keyOf={(_, index) => index}
                  empty={it.spec?.timing?.onRequest ? 'It has not run yet.' : 'No time has come yet.'}
                />
              </Card>
              <div class="stack">
                <Definition {...it} />
                {it.spec?.timing && !it.spec.timing.onRequest && (
                  <Card title="Preview">
                    <TimesPreview timing={it.spec.timing} workdays={it.spec.workdays} />
                  </Card>
                )}
              </div>
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Definition({ spec, ...it }: Schedule) {
  return (
    <Card title="Definition">
      <Facts
        of={{
          When: <code>{timingOf(spec)}</code>,
          'Working days': spec?.workdays,
          Parameters: spec?.params
            .map((it) => (it.default === undefined ? it.name : `${it.name}=${it.default}`))
            .join(', '),
          ...containerFacts(spec?.job),
          'Files sent': filesOf(spec?.job),
          Webhook: spec?.webhook && (
            <>
              <code>POST {withBase(`/v1/hooks/${it.scheduleId}`)}</code>, verify {spec.webhook.verify}
            </>
          ),
          'Applied in the set': it.set,
          From: spec?.startAtMs && timeOf(spec.startAtMs),
          Until: spec?.endAtMs && timeOf(spec.endAtMs),
          Next: it.nextNominalMs && <Ago timeMs={it.nextNominalMs} />,
          'Last success': it.lastSuccessMs ? <Ago timeMs={it.lastSuccessMs} /> : 'none yet',
          'Late after': durationField(spec?.lateMs),
          Queue: <LinkTo section="queues" id={spec?.job?.queue || 'default'} />,
          'If one still runs': OVERLAPS[spec?.overlap ?? 'skip'],
          'After an outage': spec?.timing?.onRequest ? undefined : CATCH_UPS[spec?.catchUp ?? 'latest'],
          'So far': `${number(it.fired)} fired, ${number(it.caughtUp)} caught up, ${number(it.skipped)} skipped, ${number(it.missed)} missed`,
          Changed: timeOf(it.changedAtMs),
          By: it.submitter || it.principal,
          File: it.file,
        }}
      />
    </Card>
  );
}
