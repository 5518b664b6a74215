import { withBase } from '../api/public-url.js';
import { current, isCutOff, origins } from '../api/coordinators.js';
import { caller, may, signOut } from '../api/session.js';
import type { Cluster } from '../api/types.js';
import { alarmOf } from '../cluster/health.js';
import { isPaused, isStreaming } from '../live/changes.js';
import { Action } from '../components/action.js';
import { Choice } from '../components/fields.js';
import { Outage } from '../components/outage.js';
import type { Live } from '../live/use-live.js';
import { address } from './router.js';
import { theme, THEMES } from './theme.js';
import { TimeZonePicker } from './time-zone-picker.js';

const SECTIONS = {
  Overview: '',
  Jobs: 'jobs',
  Schedules: 'schedules',
  Approvals: 'approvals',
  Queues: 'queues',
  Limits: 'limits',
  Workers: 'workers',
  Cluster: 'cluster',
  Placement: 'placement',
};

export function Brand() {
  return (
    <span class="brand">
      <svg viewBox="0 0 24 24" aria-hidden="true">
        <circle cx="12" cy="13" r="8" fill="none" stroke="currentColor" stroke-width="1.6" />
        <circle cx="12" cy="5" r="3.6" />
        <circle cx="5" cy="17" r="3.6" />
        <circle cx="19" cy="17" r="3.6" />
      </svg>
      Synod
    </span>
  );
}

export function Header({ cluster }: { cluster: Live<Cluster> }) {
  const [, section] = address.value.pathname.split('/');
  const shown = Object.entries(SECTIONS).filter(([, to]) => to !== 'placement' || may('showPlacement'));
  return (
    <header class="top">
      <a class="skip" href="#content">
        Skip to the content
      </a>
      <Brand />
      <nav aria-label="Sections">
        {shown.map(([name, to]) => (
          <a key={to} href={withBase(`/${to}`)} aria-current={to === section ? 'page' : undefined}>
            {name}
            <Alarm tone={alarmOf(cluster, to)} />
          </a>
        ))}
      </nav>
      <Connection />
    </header>
  );
}

function Alarm({ tone }: { tone: string | undefined }) {
  return tone === undefined ? null : <i class={`dot ${tone}`} role="img" aria-label="has a problem" />;
}

function Connection() {
  const [name = new URL(current.value).host] = [...origins.value].find(([, origin]) => origin === current.value) ?? [];
  const [tone, text] = isPaused.value
    ? ['idle', 'Frozen']
    : isStreaming.value && !isCutOff.value
      ? ['good', `Live from ${name}`]
      : ['warn', 'Connecting'];
  return (
    <div class="row connection">
      <span role="status">
        <i class={`dot ${tone}`} /> {text}
      </span>
      <button class="small" onClick={() => (isPaused.value = !isPaused.value)}>
        {isPaused.value ? 'Go live' : 'Freeze view'}
      </button>
      <TimeZonePicker />
      <Person />
    </div>
  );
}

/** Names the person who has signed in at a provider. */
function Person() {
  const token = caller.value?.token;
  if (!token?.provider) return null;
  return (
    <span class="person" title={token.name}>
      {token.name}
    </span>
  );
}

/**
 * The banner that stays at the top of the window during an outage. If no coordinator responds, it has a link to the
 * console on each coordinator. This page may send requests only to the coordinators that were members when the page
 * loaded. Following a link is therefore the only way to reach a coordinator that joined later.
 */
export function OutageBanner() {
  const { pathname, search } = address.value;
  if (!isCutOff.value) return <Outage>{pathname !== '/cluster' && <a href={withBase('/cluster')}>See why</a>}</Outage>;
  return (
    <Outage>
      {[...origins.value].map(([id, origin]) => (
        <a key={id} href={origin + withBase(pathname) + search}>
          Open at {id}
        </a>
      ))}
    </Outage>
  );
}

export function Footer() {
  const token = caller.value?.token;
  return (
    <footer class="row">
      <span class="grow">
        <a href={current.value + withBase('/docs')}>API reference</a>
      </span>
      {token && (
        <>
          <span>
            {token.name}: {token.role}
            {token.queues.length > 0 && ` of ${token.queues.join(', ')}`}
          </span>
          <Action run={signOut}>Sign out</Action>
        </>
      )}
      <Choice label="Theme" options={THEMES} value={theme.value} set={(name) => (theme.value = name)} />
    </footer>
  );
}
