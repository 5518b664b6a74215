import { unary } from '@synod/rpc';
import type { Handlers } from '@synod/rpc';
import type { services, WireNotificationInput } from '@synod/wire';

const bulk = () =>
  unary(async () => ({
    result: {
      jobIds: ['j1'],
      skipped: [{ jobId: 'j2', reason: 'its state is running' }],
      more: true,
      nextCursor: 'c1',
    },
  }));
const point = { startMs: 1_700_000_000_000, succeeded: 7, failed: 2, wait: { p50Ms: 5, p95Ms: 1_500 } };

/** Canned responses for the calls that act on many jobs at once. */
export const JOB_SET_ANSWERS = {
  cancelJobs: bulk(),
  retryJobs: bulk(),
  changeJobs: bulk(),
  deleteJobs: bulk(),
  deleteJob: unary(async () => ({})),
  countJobs: unary(async () => ({ total: 12 })),
  getStats: unary(async () => ({ points: [point], total: point })),
  resubmitJob: unary(async () => ({ jobId: 'j2' })),
};

/** A fake notification service that stores notifications in `kept`. */
export function fakeNotifications(
  kept: WireNotificationInput[],
  warnings: readonly string[] = [],
): Handlers<typeof services.NotificationService> {
  return {
    setNotification: unary(async ({ name, spec }) => {
      if (!kept.some((known) => known.name === name)) kept.push({ name, spec });
      return { change: 'created', warnings };
    }),
    listNotifications: unary(async () => ({ notifications: kept })),
    deleteNotification: unary(async () => ({})),
    redriveNotification: unary(async () => ({ redriven: 2 })),
    testNotification: unary(async () => ({ receivers: [{ to: 'mailto:ops@example.org' }] })),
  };
}
