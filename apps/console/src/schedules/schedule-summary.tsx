import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Schedule } from '../api/types.js';
import { Card, Facts } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { durationField } from '../text/durations.js';
import { counted, number } from '../text/format.js';
import { containerFacts, detailedState, filesOf, secretsOf } from '../text/jobs.js';
import { timeOf } from '../text/times.js';
import { CATCH_UPS, DAY_OFF_POLICIES, DEFAULT_KEEP_RUNS, OVERLAPS, timingOf } from './schedule-text.js';
import { TimesPreview } from './times-preview.js';

/** The top of a schedule's page: what starts its runs, and how it stands now. */
export function ScheduleSummary({ schedule }: { schedule: Schedule }) {
  return (
    <div class="columns even">
      <Definition {...schedule} />
      <State {...schedule} />
    </div>
  );
}

function Definition({ spec, ...it }: Schedule) {
  const upstreams = [...new Set(spec?.job?.workflow?.steps.flatMap(({ job }) => job?.wait?.schedule || []))];
  return (
    <Card title="Definition">
      <Facts
        of={{
          When: <code>{timingOf(spec)}</code>,
          From: spec?.startAtMs && timeOf(spec.startAtMs),
          Until: spec?.endAtMs && timeOf(spec.endAtMs),
          'Stops after': spec?.maxRuns && counted(spec.maxRuns, 'run'),
          'Working days': spec?.workdays,
          'On a day off': spec?.workdays && DAY_OFF_POLICIES[spec.onDayOff ?? 'skip'],
          'Waits for': upstreams.length > 0 && (
            <span class="row">
              {upstreams.map((id) => (
                <LinkTo key={id} section="schedules" id={id} />
              ))}
            </span>
          ),
          Webhook: spec?.webhook && (
            <>
              <code>POST {withBase(`/v1/hooks/${it.scheduleId}`)}</code>, verify {spec.webhook.verify}
              {spec.webhook.onSkip && `, on skip ${spec.webhook.onSkip}`}
            </>
          ),
          Parameters: spec?.params
            .map((it) => (it.default === undefined ? it.name : `${it.name}=${it.default}`))
            .join(', '),
          ...containerFacts(spec?.job),
          'Files sent': filesOf(spec?.job),
          Secrets: secretsOf(spec?.job),
          Queue: <LinkTo section="queues" id={spec?.job?.queue || 'default'} />,
          'If one still runs': OVERLAPS[spec?.overlap ?? 'skip'],
        }}
      />
      <details>
        <summary>More settings</summary>
        <Facts
          of={{
            'Late after': durationField(spec?.lateMs),
            'After an outage': spec?.timing?.onRequest ? undefined : CATCH_UPS[spec?.catchUp ?? 'latest'],
            Keeps: counted(spec?.keepRuns ?? DEFAULT_KEEP_RUNS, 'run'),
            Changed: timeOf(it.changedAtMs),
            By: it.submitter || it.principal,
            File: it.file,
            'Definition set': it.set,
          }}
        />
      </details>
    </Card>
  );
}

function State({ spec, lastResult, ...it }: Schedule) {
  return (
    <Card title="State">
      <Facts
        of={{
          Next: it.nextNominalMs && <Ago timeMs={it.nextNominalMs} />,
          'Under way': it.activeJobIds.length > 0 && counted(it.activeJobIds.length, 'run'),
          'Last run': lastResult && (
            <>
              <Badge word={detailedState(lastResult) ?? 'finished'} />{' '}
              <a href={withBase(path`/jobs/${lastResult.jobId}`)}>
                <Ago timeMs={lastResult.finishedAtMs} />
              </a>
            </>
          ),
          'Last success': it.lastSuccessMs ? <Ago timeMs={it.lastSuccessMs} /> : 'none yet',
          'So far': `${number(it.fired)} started, ${number(it.caughtUp)} caught up, ${number(it.skipped)} skipped, ${number(it.missed)} missed`,
        }}
      />
      {spec?.timing && !spec.timing.onRequest && (
        <details>
          <summary>Upcoming times</summary>
          <TimesPreview timing={spec.timing} workdays={spec.workdays} onDayOff={spec.onDayOff} />
        </details>
      )}
    </Card>
  );
}
