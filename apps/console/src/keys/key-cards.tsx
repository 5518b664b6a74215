import { useLayoutEffect, useRef } from 'preact/hooks';
import { withBase } from '../api/public-url.js';
import { may } from '../api/session.js';
import type { Limit, QueueKeyList } from '../api/types.js';
import { Field, useDebounced } from '../components/fields.js';
import { Card, Loaded } from '../components/layout.js';
import { Separated } from '../components/marks.js';
import { LimitName } from '../limits/limit-name.js';
import { limitsAround, type Scope } from '../limits/scope.js';
import { here, parameter, replaceAddress } from '../shell/router.js';
import { KeyTable } from './key-table.js';
import { useKeys } from './use-keys.js';

const CONFIGURED_TITLE = 'Keys with a pause or their own limits';

interface Props {
  readonly scope: Scope;
  /** The named limits that the user may see. */
  readonly limits: readonly Limit[];
}

/**
 * Two cards: the limit keys with the most jobs, and a page of those that are paused or have their own limits. One
 * search narrows both.
 */
export function KeyCards({ scope, limits }: Props) {
  const search = useDebounced(parameter('findKey'));
  const afterKey = parameter('afterKey');
  const firstPage = useKeys(scope, search, '');
  // Only the first page has the busiest keys, so a later page is loaded in addition to it.
  const laterPage = useKeys(scope, search, afterKey || undefined);
  const hasConfiguredKeys = afterKey !== '' || Boolean(firstPage.data?.configured.length);
  return (
    <>
      <Card title="Busiest keys">
        <KeySearch hasRows={firstPage.data !== undefined} />
        <Loaded from={firstPage}>
          {(list) => (
            <KeyTable
              label="Busiest keys"
              scope={scope}
              limits={limits}
              rows={search === '' ? allRows(list) : list.busiest}
              partial={list.partial}
              empty="No job is ready or running."
            />
          )}
        </Loaded>
        <OtherScopes scope={scope} limits={limits} search={search} />
      </Card>
      {hasConfiguredKeys && (
        <Card title={CONFIGURED_TITLE}>
          <Loaded from={afterKey ? laterPage : firstPage}>
            {({ configured, partial, nextPageToken }) => (
              <>
                <KeyTable
                  label={CONFIGURED_TITLE}
                  scope={scope}
                  limits={limits}
                  rows={configured}
                  partial={partial}
                  empty="There are no further keys."
                />
                {(afterKey || nextPageToken) && (
                  <div class="row centred">
                    {afterKey && pageLink('First keys', '')}
                    {nextPageToken && pageLink('Further keys', nextPageToken)}
                  </div>
                )}
              </>
            )}
          </Loaded>
          {scope.kind === 'queue' && may('resetQueue', scope.name) && (
            <small>The queue can be reset only after these keys are resumed, and their own limits are removed.</small>
          )}
        </Card>
      )}
    </>
  );
}

/** The busiest keys, and then the jobs without a key. Empty if no job is ready or running. */
function allRows({ busiest, withoutKey }: QueueKeyList) {
  const hasJobs = withoutKey !== undefined && busiest.length + withoutKey.ready + withoutKey.running > 0;
  return hasJobs ? [...busiest, withoutKey] : busiest;
}

function KeySearch({ hasRows }: { hasRows: boolean }) {
  const row = useRef<HTMLDivElement>(null);
  // A link to a key opens the page at its keys. Before they are loaded, the page may be too short to scroll there.
  const mustScroll = useRef(parameter('findKey') !== '');
  useLayoutEffect(() => {
    if (!hasRows || !mustScroll.current) return;
    mustScroll.current = false;
    row.current?.scrollIntoView({ block: 'center' });
  }, [hasRows]);
  return (
    <div class="row" ref={row}>
      <Field
        label="Find a key"
        type="search"
        placeholder="Find a key, also one without jobs"
        value={parameter('findKey')}
        set={(findKey) => replaceAddress(here({ findKey, afterKey: '' }))}
      />
    </div>
  );
}

/** Tells where else a queue's keys are limited and paused, or why they can't be. */
function OtherScopes({ scope, limits, search }: Props & { search: string }) {
  const names = limitsAround(scope, limits).map(({ name }) => name);
  if (names.length > 0) {
    return (
      <small>
        A key can also have a pause or its own limits in{' '}
        <Separated items={names}>{(name) => <LimitName name={name} limits={limits} findKey={search} />}</Separated>.
      </small>
    );
  }
  if (scope.kind === 'limit' || scope.maxRunningPerKey !== undefined) return null;
  return <small>To pause a key, set this queue’s “Jobs at once by key”, or use a named limit.</small>;
}

function pageLink(text: string, afterKey: string) {
  return (
    <a class="button" href={withBase(here({ afterKey }))}>
      {text}
    </a>
  );
}
