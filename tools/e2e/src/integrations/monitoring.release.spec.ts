import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ROOT } from '../harness/processes.js';
import { describeWithPromtool, promtool, promtoolTest } from './promtool.spec-support.js';

const RULES = join(ROOT, 'deploy/monitoring/alerts.yaml');
const DASHBOARD = join(ROOT, 'deploy/monitoring/grafana.json');
const PASSED = { status: 0, stderr: '' };

/** The labels that Prometheus adds to a cluster's series. */
type Cluster = Readonly<Record<string, string>>;
/** The values of each series, one for each minute, in promtool's notation. */
type Series = Readonly<Record<string, string>>;

const PAIRS: readonly (readonly [string, Cluster, Cluster])[] = [
  ['only by job', { job: 'prod' }, { job: 'staging' }],
  ['by namespace', { job: 'jobs', namespace: 'prod' }, { job: 'jobs', namespace: 'staging' }],
  ['by cluster', { job: 'jobs', namespace: 'ops', cluster: 'eu' }, { job: 'jobs', namespace: 'ops', cluster: 'us' }],
  ['by a label that one of them lacks', { job: 'jobs' }, { job: 'jobs', cluster: 'us' }],
];

/** A cluster without alerts. Its queue is paused and its jobs are many, which would hide a fault of another cluster. */
const HEALTHY: Series = {
  'synod_leader{}': '1x70',
  'synod_workers{state="online"}': '1x70',
  'synod_peer_silent_seconds{peer="c2"}': '0x70',
  'synod_queue_paused{queue="q"}': '1x70',
  'synod_jobs_finished_total{queue="q",outcome="succeeded"}': '0+1000x70',
};

/** For each alert, the series that differ from `HEALTHY` when it fires. */
const FAULTS: Readonly<Record<string, Series>> = {
  SynodNoLeader: { 'synod_leader{}': '0x70' },
  SynodUnreachable: { 'synod_leader{}': '1x5 stale' },
  SynodMemberAway: { 'synod_peer_silent_seconds{peer="c2"}': '60x70' },
  SynodDiskUnwell: { 'synod_disk_state{state="full"}': '1x70' },
  SynodNoWorkers: {
    'synod_workers{state="online"}': '0x70',
    'synod_jobs{state="ready"}': '1x70',
    'synod_child_jobs{state="ready"}': '0x70',
  },
  SynodQueueWaits: { 'synod_queue_head_wait_seconds{queue="q"}': '1000x70', 'synod_queue_paused{queue="q"}': '0x70' },
  SynodJobsFail: { 'synod_jobs_finished_total{queue="q",outcome="failed"}': '0+150x70' },
  SynodScheduleFailed: { 'synod_schedule_failed{schedule="s"}': '1x70' },
  SynodScheduleLate: { 'synod_schedule_late{schedule="s"}': '1x70' },
  SynodScheduleMissed: { 'synod_schedule_missed_times{schedule="s"}': '0+1x70' },
  SynodNotificationsUnsent: { 'synod_notification_unsent_messages{notification="n"}': '1x70' },
  SynodBacklogNearLimit: {
    'synod_backlog_jobs{}': '9x70',
    'synod_backlog_max_jobs{}': '10x70',
    'synod_backlog_used_bytes{}': '9x70',
    'synod_backlog_budget_bytes{}': '10x70',
  },
  SynodBacklogNearMemory: { 'synod_backlog_used_bytes{}': '6x70', 'synod_memory_limit_bytes{}': '10x70' },
  SynodIdempotencyKeysNearLimit: {
    'synod_idempotency_keys{kind="user"}': '7x70',
    'synod_idempotency_max_keys{kind="user"}': '10x70',
  },
  SynodReservedKeysNearLimit: { 'synod_reserved_keys{}': '8x70', 'synod_reserved_max_keys{}': '10x70' },
  SynodIdempotencyKeysDropped: { 'synod_idempotency_problem{queue="q",kind="jobs"}': '1x70' },
  SynodClusterTimeWrong: { 'synod_cluster_time_offset_seconds{}': '100x70' },
  SynodComponentDegraded: { 'synod_component_degraded_since_timestamp_seconds{component="stats"}': '1x70' },
  SynodBackupFailed: { 'synod_backup_failed{}': '1x70' },
  SynodCertificateEnds: { 'synod_certificate_expires_timestamp_seconds{}': '86400x70' },
};

function labelsText(labels: Cluster): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${value}"`)
    .join(',');
}

/** All clusters get the same `instance`, so that only their own labels tell them apart. */
function scraped(cluster: Cluster, series: Series): object[] {
  const labels = labelsText({ ...cluster, instance: 'c1' });
  return Object.entries(series).map(([name, values]) => ({ series: name.replace('{', `{${labels},`), values }));
}

/** A test for promtool: in the end, `alertname` fires once for each of the clusters, and nothing else fires. */
function firesFor(alertname: string, clusters: readonly Cluster[], inputSeries: readonly object[]): object {
  return {
    name: `${alertname} fires for ${JSON.stringify(clusters)}`,
    interval: '1m',
    input_series: inputSeries,
    promql_expr_test: [
      {
        expr: 'count by (alertname, cluster, namespace, job) (ALERTS{alertstate="firing"})',
        eval_time: '70m',
        exp_samples: clusters.map((cluster) => ({ labels: `{${labelsText({ ...cluster, alertname })}}`, value: 1 })),
      },
    ],
  };
}

function testRules(tests: readonly object[]) {
  return promtoolTest({ rule_files: [RULES], evaluation_interval: '5m', tests });
}

describeWithPromtool('the alert rules', () => {
  it('promtool accepts the rules', () => {
    expect(promtool(['check', 'rules', RULES])).toEqual(PASSED);
  });

  it('every rule has a fault in this spec that fires it', () => {
    const { groups } = parse(readFileSync(RULES, 'utf8')) as {
      groups: { rules: { alert?: string; record?: string }[] }[];
    };
    const names = groups.flatMap(({ rules }) => rules.map(({ alert, record }) => alert ?? record));
    expect(names).toEqual(Object.keys(FAULTS));
  });

  it.each(PAIRS)('two clusters that differ %s each get their own alerts', (_how, first, second) => {
    const tests = Object.entries(FAULTS).flatMap(([alert, fault]) => {
      const faulty = { ...HEALTHY, ...fault };
      return [
        firesFor(alert, [first], [...scraped(first, faulty), ...scraped(second, HEALTHY)]),
        firesFor(alert, [first, second], [...scraped(first, faulty), ...scraped(second, faulty)]),
      ];
    });
    expect(testRules(tests)).toEqual(PASSED);
  });

  it('a cluster of the chart that has never answered is unreachable, though another one answers', () => {
    const prod = { job: 'synod-coordinator', namespace: 'prod' };
    const series = [
      ...scraped(prod, { 'up{}': '0x70' }),
      ...scraped({ ...prod, namespace: 'staging' }, { ...HEALTHY, 'up{}': '1x70' }),
      ...scraped({ ...prod, job: 'synod-launcher' }, { 'up{}': '0x70' }),
    ];
    expect(testRules([firesFor('SynodUnreachable', [prod], series)])).toEqual(PASSED);
  });

  it('a cluster is reachable while one of its coordinators answers', () => {
    const series = [
      ...scraped({ job: 'synod' }, HEALTHY),
      { series: 'up{job="synod",instance="c2"}', values: '0x70' },
      { series: 'synod_leader{job="synod",instance="c2"}', values: '0x5 stale' },
    ];
    expect(testRules([firesFor('SynodUnreachable', [], series)])).toEqual(PASSED);
  });

  it('a cluster is reachable while one coordinator answers, also if metric relabeling adds a label that up lacks', () => {
    const series = [
      ...scraped({ job: 'synod', cluster: 'eu' }, HEALTHY),
      { series: 'up{job="synod",instance="c1"}', values: '1x70' },
      { series: 'up{job="synod",instance="c2"}', values: '0x70' },
    ];
    expect(testRules([firesFor('SynodUnreachable', [], series)])).toEqual(PASSED);
  });

  it('a Prometheus that knows no cluster raises one alert', () => {
    expect(testRules([firesFor('SynodUnreachable', [{}], [])])).toEqual(PASSED);
  });
});

describeWithPromtool('the dashboard', () => {
  const { templating, panels } = JSON.parse(readFileSync(DASHBOARD, 'utf8')) as {
    templating: { list: { name: string; query: string }[] };
    panels: { targets: { expr: string }[] }[];
  };
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  const ONE_CLUSTER = 'job="$job",cluster="$cluster",namespace="$namespace"';

  it('each variable offers only values that fit the variables before it', () => {
    expect(templating.list.map(({ name, query }) => [name, query])).toEqual([
      ['datasource', 'prometheus'],
      ['job', 'label_values(synod_leader, job)'],
      ['cluster', 'label_values(synod_leader{job="$job"}, cluster)'],
      ['namespace', 'label_values(synod_leader{job="$job",cluster="$cluster"}, namespace)'],
      ['queue', `label_values(synod_jobs_finished_total{${ONE_CLUSTER}}, queue)`],
    ]);
  });

  it('every selector of every panel names one cluster', () => {
    const selectors = queries.flatMap((query) => query.match(/synod_\w+(\{.*?\})?/g) ?? []);
    expect(selectors.length).toBeGreaterThanOrEqual(panels.length);
    expect(selectors.filter((selector) => !selector.includes(ONE_CLUSTER))).toEqual([]);
  });

  it.each(PAIRS)('every panel shows only the chosen one of two clusters that differ %s', (_how, chosen, other) => {
    // Grafana gives a variable the empty value if no series has its label.
    const variables: Cluster = { ...chosen, queue: '.*', __rate_interval: '5m' };
    const metrics = queries.flatMap((query) => query.match(/synod_\w+/g) ?? []);
    const series = Object.fromEntries(
      metrics.map((metric) => [`${metric}{queue="q",state="online",outcome="failed",le="+Inf"}`, '0+1x10']),
    );
    const panelsShow = (cluster: Cluster, samples: readonly object[]) => ({
      interval: '1m',
      input_series: scraped(cluster, series),
      promql_expr_test: queries.map((query) => ({
        expr: `group(${query.replaceAll(/\$(\w+)/g, (_match, name: string) => variables[name] ?? '')})`,
        eval_time: '10m',
        exp_samples: samples,
      })),
    });
    const tests = [panelsShow(chosen, [{ labels: '{}', value: 1 }]), panelsShow(other, [])];
    expect(promtoolTest({ tests })).toEqual(PASSED);
  });
});
