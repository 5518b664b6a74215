import { apiError, createRpcServer, rpcError, type RpcServer, unary, unimplemented } from '@synod/rpc';
import {
  services,
  type WireBackfillScheduleResponseInput,
  type WireFiringDecisionInput,
  type WireGetCallerResponseInput,
  type WireNotificationInput,
  type WireScheduleInput,
  type WireSetScheduleRequest,
  type WireWorkdaySet,
} from '@synod/wire';
import { FAKE_ACCESS } from './fake-access.spec-support.js';
import { FakeBundles } from './fake-bundles.spec-support.js';
import { FakeValues } from './fake-values.spec-support.js';
import { fakeNotifications } from './fake-insights.spec-support.js';

/** A fake coordinator on loopback that stores schedules but never fires them. */
export class FakeSchedules {
  address = '';
  readonly bundles = new FakeBundles();
  readonly values = new FakeValues();
  /** The calls received, in order, each with its method and request. */
  readonly asked: unknown[] = [];
  /** The requests for a preview. They are not in `asked`, because one follows every change of a schedule. */
  readonly previews: unknown[] = [];
  refusesPreviews = false;
  readonly known = new Map<string, WireSetScheduleRequest>();
  readonly workdays = new Map<string, WireWorkdaySet>();
  readonly notifications: WireNotificationInput[] = [];
  readonly warnings = ['no mail server is set'];
  backfilled: WireBackfillScheduleResponseInput = { fired: 2, skipped: 1 };
  /** If true, the next backfill takes effect, but its answer is lost. */
  losesBackfillAnswer = false;
  skipReason = 'overlap';
  caller: WireGetCallerResponseInput = {};
  ledger: WireFiringDecisionInput[] = [];
  /** Runs just before a schedule is set, to simulate a concurrent change. */
  beforeSet: (() => void) | undefined;
  readonly revisions = new Map<string, number>();
  private server: RpcServer | undefined;

  async start(): Promise<this> {
    const server = createRpcServer({ security: { insecure: false }, reflection: false });
    server.addService(services.NotificationService, fakeNotifications(this.notifications, this.warnings));
    server.addService(services.AccessService, { ...FAKE_ACCESS, getCaller: unary(() => this.caller) });
    const stamps: Record<string, unknown> = { getStamp: unary(() => ({ stamp: '1' })) };
    const cluster = new Proxy(stamps, { get: (_, rpc: string) => stamps[rpc] ?? unimplemented });
    server.addService(services.ClusterService, cluster as never);
    server.addService(services.ScheduleService, {
      setSchedule: unary(async (request) => {
        const { scheduleId, ifRevision } = request;
        this.beforeSet?.();
        const before = this.known.get(scheduleId);
        const revision = this.revisions.get(scheduleId) ?? 0;
        if (ifRevision !== undefined && Number(ifRevision) !== revision)
          throw rpcError('ABORTED', 'REVISION_MISMATCH', `it is at revision ${revision}`);
        if (JSON.stringify(before?.spec) === JSON.stringify(request.spec)) return { revision, change: 'unchanged' };
        this.known.set(scheduleId, { ...request, paused: before?.paused ?? request.paused });
        this.revisions.set(scheduleId, revision + 1);
        return { revision: revision + 1, change: before === undefined ? 'created' : 'updated' };
      }),
      getSchedule: unary(async ({ scheduleId }) => ({ schedule: this.find(scheduleId) })),
      listSchedules: unary(async () => ({ schedules: [...this.known.keys()].map((id) => this.find(id)) })),
      deleteSchedule: unary(async (request) => {
        this.asked.push(['delete', request]);
        this.known.delete(request.scheduleId);
        return {};
      }),
      pauseSchedule: unary(async (request) => {
        this.asked.push(['pause', request]);
        return { changed: true };
      }),
      resumeSchedule: unary(async (request) => {
        this.asked.push(['resume', request]);
        return { changed: true };
      }),
      triggerSchedule: unary(async (request) => {
        this.asked.push(['trigger', request]);
        if (request.scheduleId === 'dies') {
          const isRepeat = this.asked.length > 1;
          throw isRepeat
            ? apiError('WRITE_EXPIRED', 'the stamp is too old')
            : apiError('OUTCOME_UNKNOWN', 'no majority has confirmed it');
        }
        const fires = request.overlap === 'OVERLAP_POLICY_ALLOW_ALL';
        return fires
          ? { outcome: 'FIRING_OUTCOME_FIRED', reason: 'due', jobId: 'j1' }
          : { outcome: 'FIRING_OUTCOME_SKIPPED', reason: this.skipReason, jobId: '' };
      }),
      backfillSchedule: unary(async (request) => {
        this.asked.push(['backfill', request]);
        if (!this.losesBackfillAnswer) return this.backfilled;
        this.losesBackfillAnswer = false;
        throw rpcError('UNAVAILABLE', 'NO_LEADER', 'nobody leads');
      }),
      getCalendar: unimplemented,
      listScheduleDays: unimplemented,
      listScheduleRuns: unimplemented,
      getDependents: unimplemented,
      getRecentRuns: unimplemented,
      setWorkdays: unary(async (set) => {
        this.workdays.set(set.name, set);
        return { change: 'created' };
      }),
      getWorkdays: unary(async ({ name }) => ({ workdays: this.workdays.get(name) ?? null })),
      listWorkdays: unary(async () => ({ workdays: [...this.workdays.values()] })),
      deleteWorkdays: unary(async ({ name }) => {
        this.workdays.delete(name);
        return {};
      }),
      previewSchedule: unary(async (request) => {
        this.previews.push(request);
        if (this.refusesPreviews) throw rpcError('INTERNAL', 'INTERNAL', 'no preview');
        return { nominalMs: [Date.UTC(2026, 2, 29, 1), Date.UTC(2026, 2, 30, 0, 30)] };
      }),
    });
    this.bundles.addTo(server);
    this.values.addTo(server);
    this.address = await server.listen('127.0.0.1:0');
    this.server = server;
    return this;
  }

  async stop(): Promise<void> {
    await this.server?.stop(0);
  }

  private find(scheduleId: string): WireScheduleInput {
    const set = this.known.get(scheduleId);
    if (set === undefined) throw apiError('SCHEDULE_UNKNOWN', `there is no schedule ${scheduleId}`);
    const { spec, paused } = set;
    const counts = { fired: 4, caughtUp: 1, skipped: 2, missed: 3 };
    const times = { createdAtMs: 1, changedAtMs: 1, decidedThroughMs: 1, nextNominalMs: Date.UTC(2026, 0, 1) };
    return {
      scheduleId,
      spec,
      revision: this.revisions.get(scheduleId) ?? 0,
      paused,
      ...times,
      ...counts,
      ledger: this.ledger,
    };
  }
}
