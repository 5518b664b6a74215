import type { TokenRequest } from '@synod/client';
import { closedCluster, CONFIDENTIAL, callEndpoint } from '../harness/closed-cluster.js';
import type { RawCaller } from '../harness/raw-caller.js';
import { Authority, until } from '../index.js';

// The expected permissions, written independently of the coordinator's own table. A new RPC or route is expected to be
// denied to every caller until it is listed here.
const names = (text: string): string[] => text.trim().split(/\s+/);
const PUBLIC = names('health readiness openapi getStamp logOut listSignInProviders beginSignIn finishSignIn');
const OF_NO_QUEUE = names(
  'logIn signOut getCaller getWorker listWorkers getClusterStatus getMemberStatus listNodes watchNodes getWorkdays listWorkdays',
);
const READER = [
  ...OF_NO_QUEUE,
  ...names('listScheduleRuns getRecentRuns listSecrets'),
  'getDependents',
  'listScheduleDays',
  'downloadValue',
  ...names('getJobTimeline getTaskMap listStuckJobs'),
  ...names('getStepNeeds countQueuedJobs countWaitingSteps listWaitingSteps'),
  ...names('listQueueKeys getQueueKey'),
  ...names('listLimits getLimit listLimitKeys getLimitKey'),
  ...names(`metrics getJob listJobs explainJob watchEvents getJobLogs checkFence getSchedule listSchedules
  previewSchedule getQueue explainQueue listQueues showPlacement simulatePlacement
  planJobs countJobs getStats getJobLines getCalendar listNotifications planDefinitions`),
];
const RUNNER = [...READER, 'triggerSchedule'];
const SUBMITTER = [
  ...READER,
  ...names(`submitJob submitJobs submitStream cancelJob retryJob signalJob changeJob setSchedule deleteSchedule
  pauseSchedule resumeSchedule triggerSchedule backfillSchedule resubmitJob cancelJobs retryJobs changeJobs`),
  ...names('setWorkdays deleteWorkdays uploadBundle uploadValue uploadValues'),
  ...names('applyDefinition pruneDefinition checkJobFile'),
  ...names('deleteJob deleteJobs sendMessage'),
];
const OPERATOR = [
  ...SUBMITTER,
  ...names(`setQueue pauseQueue resumeQueue resetQueue redriveQueue setWorkerScheduling transferLeadership
  getAccessReport listAudit setNotification deleteNotification testNotification redriveNotification`),
  ...names('setSecret deleteSecret'),
  ...names('setQueueKey pauseQueueKey resumeQueueKey resetQueueKey'),
  ...names('setLimit pauseLimit resumeLimit resetLimit deleteLimit'),
  ...names('setLimitKey pauseLimitKey resumeLimitKey resetLimitKey'),
];
const WORKER = names('getCaller signOut checkFence session heartbeat pushLogs uploadAttemptValue downloadAttemptValue');
const ADMIN = [
  'rekeySecrets',
  ...OPERATOR,
  ...WORKER,
  ...names('inviteMember removeMember makeBackup releaseCluster createToken revokeToken listTokens setAccess'),
  ...names('setSso getSso listSessions revokeSessions'),
  'setBacklogBudget',
  'resetTime',
  'downloadBundle',
  'adoptValueStore',
];

describe('every method and route of a coordinator with TLS and tokens', () => {
  let closed: Awaited<ReturnType<typeof closedCluster>>;
  beforeAll(async () => {
    closed = await closedCluster();
  });
  afterAll(() => closed.stop());

  const token = (request: TokenRequest) => closed.cluster.client.access.createToken(request);

  /**
   * Calls every endpoint. Checks that each denial has the right status for its reason and is recorded in
   * `refusals.log`.
   */
  async function tryAll(caller: RawCaller, secret = '') {
    const before = closed.refusals().length;
    const passed = new Set<string>();
    const refused = [] as { method: string; reason: string }[];
    const responses = [] as string[];
    for (const endpoint of closed.endpoints) {
      const { status, reason, text } = await callEndpoint(caller, endpoint, secret);
      responses.push(text);
      expect(`${endpoint.name} ${status}`).not.toMatch(/ (INTERNAL|UNKNOWN|500)$/);
      if (['UNAUTHENTICATED', '401', 'PERMISSION_DENIED', '403'].includes(status)) {
        expect(['UNAUTHENTICATED', '401'].includes(status)).toBe(/^TOKEN_|^UNIDENTIFIED|^IDENTITY_/.test(reason));
        refused.push({ method: endpoint.name, reason });
      } else if (endpoint.name === 'submitStream' && text.includes('WRONG_QUEUE'))
        refused.push({ method: endpoint.name, reason: 'WRONG_QUEUE' });
      else passed.add(endpoint.name);
    }
    await until('all refusals in the file', () => closed.refusals().length >= before + refused.length || undefined);
    expect(closed.refusals().slice(before)).toMatchObject(refused);
    // These two methods ask for another proof than an access token, and none is given here.
    const ofTokens = refused.filter(({ method }) => !['bootstrapToken', 'exchangeToken'].includes(method));
    const reasons = new Set(ofTokens.map(({ reason }) => reason));
    return { passed, reasons, leaks: responses.join().includes(CONFIDENTIAL), refused };
  }
  const only = (passed: readonly string[], ...reasons: string[]) => ({
    passed: new Set([...PUBLIC, ...passed]),
    reasons: new Set(reasons),
  });

  it('is closed without a token, and to one that is unknown, revoked or expired', async () => {
    const { ann, cluster } = closed;
    const revoked = await token({ role: 'admin' });
    const expired = await token({ role: 'admin', ttlMs: 1_000 });
    await cluster.client.access.revokeToken(revoked.id);
    expect(await tryAll(ann)).toMatchObject({ ...only([], 'TOKEN_MISSING', 'WRONG_ROLE'), leaks: false });
    expect(await tryAll(ann, `${cluster.token}x`)).toMatchObject({ ...only([], 'TOKEN_INVALID'), leaks: false });
    expect(await tryAll(ann, revoked.token)).toMatchObject({ ...only([], 'TOKEN_REVOKED'), leaks: false });
    await until('its end', async () => (await cluster.client.access.tokens()).find(({ state }) => state === 'expired'));
    expect(await tryAll(ann, expired.token)).toMatchObject({ ...only([], 'TOKEN_EXPIRED'), leaks: false });
  });

  it('opens a webhook to its own key alone, and nothing else to that key', async () => {
    const { ann, cluster } = closed;
    const spec = { job: { exec: { command: 'true' } }, webhook: { verify: 'token' } } as const;
    const { webhookKey = '' } = await cluster.client.schedules.set('hooked', spec);
    expect(await ann.http('POST', '/v1/hooks/hooked', cluster.token)).toMatchObject({ status: '401' });
    expect(await ann.http('POST', '/v1/hooks/hooked', webhookKey)).toMatchObject({ status: 'OK' });
    expect(await tryAll(ann, webhookKey)).toMatchObject({ ...only([], 'TOKEN_INVALID'), leaks: false });
    await cluster.client.schedules.delete('hooked');
  });

  it('shows and changes nothing of another queue', async () => {
    const red = await token({ role: 'operator', queues: ['red'] });
    await closed.cluster.client.limits.set('ops', { queues: ['blue', 'red'] });
    // A token that is limited to one queue may call these methods, but gets no data of other queues. `previewSchedule`
    // is allowed because previewing a cron expression involves no queue.
    const filtered = names(
      'listJobs listQueues listSchedules watchEvents previewSchedule countJobs getStats getCalendar getRecentRuns',
    );
    // These requests name a secret that doesn't exist. named-secrets.spec.ts tries the secret of another queue.
    const ofSecrets = names('listSecrets setSecret deleteSecret');
    expect(await tryAll(closed.ann, red.token)).toMatchObject({
      ...only(
        [
          ...OF_NO_QUEUE,
          ...filtered,
          ...ofSecrets,
          'listLimits',
          'listStuckJobs',
          'checkJobFile',
          'uploadBundle',
          'uploadValue',
          'uploadValues',
        ],
        'WRONG_QUEUE',
        'WRONG_ROLE',
      ),
      leaks: false,
    });
  });

  it('lets an agent act only under its own id', async () => {
    const agent = closed.callerWith(await closed.authority.issue('agent', 'w1'));
    expect(await tryAll(agent)).toMatchObject({
      ...only(names('pushLogs listNodes watchNodes'), 'OTHER_NAME', 'WRONG_ROLE', 'TOKEN_MISSING'),
      leaks: false,
    });
  });

  it('lets no coordinator impersonate another member', async () => {
    const coordinator = closed.callerWith(await closed.authority.issue('coordinator', 'c2'));
    for (const endpoint of closed.endpoints.filter(({ name }) =>
      /^(fetch|joinGroup|watchArchivedLogs)|registerNode/.test(name),
    )) {
      const before = closed.refusals().length;
      expect(await coordinator.grpc(endpoint.path, endpoint.body as Buffer, '')).toMatchObject({
        status: 'PERMISSION_DENIED',
      });
      expect(await until('its line', () => closed.refusals()[before])).toMatchObject({
        method: endpoint.name,
        reason: 'OTHER_NAME',
      });
    }
  });

  it.each([
    ['reader', READER],
    ['runner', RUNNER],
    ['worker', WORKER],
    ['submitter', SUBMITTER],
    ['operator', OPERATOR],
    ['admin', ADMIN],
  ] as const)('gives a token of the role %s its part, at both doors', async (role, part) => {
    const found = await tryAll(closed.ann, (await token({ role })).token);
    expect(found).toMatchObject({ ...only(part, 'WRONG_ROLE'), leaks: role !== 'worker' });
    expect(found.refused.filter(({ method }) => part.includes(method))).toEqual([]);
  });

  it('refuses gRPC connections with a certificate that has expired or is from another authority, whatever its token', async () => {
    const other = await Authority.create();
    const strangers = {
      CERT_HAS_EXPIRED: closed.callerWith(await closed.authority.issue('client', 'late', -60_000)),
      UNABLE_TO_VERIFY_LEAF_SIGNATURE: closed.callerWith(await other.issue('coordinator', 'c1')),
    };
    other.remove();
    for (const [reason, caller] of Object.entries(strangers)) {
      const statuses = new Set<string>();
      for (const endpoint of closed.endpoints.filter(({ verb }) => verb === 'gRPC'))
        statuses.add((await callEndpoint(caller, endpoint, closed.cluster.token)).status);
      expect(statuses).toEqual(new Set(['UNAVAILABLE']));
      await until(reason, () => closed.refusals().find((it) => it.reason === reason));
    }
  });

  it('counts and changes for a token only the jobs of its queues', async () => {
    const red = await token({ role: 'operator', queues: ['red'] });
    const json = async (method: string, path: string, body?: Buffer): Promise<unknown> =>
      JSON.parse((await closed.ann.http(method, path, red.token, body)).text);
    await closed.cluster.client.submit({ queue: 'blue', exec: { command: 'true' } });
    expect(await json('GET', '/v1/jobs:count')).toMatchObject({ total: '0' });
    expect(await json('GET', '/v1/stats')).toMatchObject({ total: { cancelled: 0 } });
    expect(await json('POST', '/v1/jobs:cancel', Buffer.from('{"dryRun": true}'))).toMatchObject({ jobIds: [] });
  });

  it("lets an operator of one queue see and change that queue's keys, and no others", async () => {
    const { queues } = closed.cluster.client;
    const red = await token({ role: 'operator', queues: ['red'] });
    for (const queue of ['red', 'green']) await queues.set(queue, { maxRunningPerKey: 1 });
    const call = (method: string, path: string, body?: object) =>
      closed.ann.http(method, `/v1/queues/${path}`, red.token, body && Buffer.from(JSON.stringify(body)));
    for (const [queue, status] of Object.entries({ red: 'OK', green: '403' })) {
      const body = { limitKey: 'acme', limits: { maxRunning: 2 } };
      expect(await call('PUT', `${queue}/key`, body)).toMatchObject({ status });
      expect(await call('GET', `${queue}/keys`)).toMatchObject({ status });
    }
    expect((await queues.keys('red')).configured).toMatchObject([{ limitKey: 'acme' }]);
    expect((await queues.keys('green')).configured).toEqual([]);
  });

  it('asks a browser for no certificate while tokens are needed, keeps its token in a cookie, and shuts it out when they are not', async () => {
    const browser = closed.callerWith(await closed.authority.issue('client', 'none', -60_000));
    const { cookie = '' } = await browser.http('POST', '/v1/session', (await token({ role: 'reader' })).token);
    expect(cookie).toMatch(/; HttpOnly; SameSite=Strict; Secure$/);
    const me = () => browser.http('GET', '/v1/me', '', undefined, { cookie: cookie.split(';')[0] });
    const { methods } = JSON.parse((await me()).text) as { methods: string[] };
    expect(methods.sort()).toEqual([...READER, 'listAudit'].sort());
    await closed.cluster.client.access.set('open');
    expect([(await me()).status, (await me()).status]).toEqual(['403', 'UNAVAILABLE']);
  });
});
