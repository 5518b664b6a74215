import { createRpcServer, unary } from '@synod/rpc';
import { STEPPED_TIME } from '@synod/testkit';
import { services } from '@synod/wire';
import { SynodClient } from '../client.js';
import { serveStamps } from '../fake-coordinator.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);

/** The delay of a slow response. It is longer than the client waits before it retries a read-only call. */
const SLOW_MS = 1_200;

function methodsOf({ service }: { readonly service: unknown }): string[] {
  return Object.values(service as Record<string, { originalName: string }>).map((it) => it.originalName);
}

it('a change that a coordinator is slow to answer is sent only once', async () => {
  const asked: string[] = [];
  const server = createRpcServer({ security: { insecure: false }, reflection: false });
  for (const service of [
    services.JobService,
    services.QueueService,
    services.ScheduleService,
    services.NotificationService,
  ]) {
    const slowly = (method: string) =>
      unary(async () => {
        asked.push(method);
        await new Promise((resolve) => setTimeout(resolve, SLOW_MS));
        return {};
      });
    const methods = methodsOf(service);
    server.addService(service, Object.fromEntries(methods.map((method) => [method, slowly(method)])) as never);
  }
  serveStamps(server);
  const client = new SynodClient({ addresses: [await server.listen('127.0.0.1:0')] });
  try {
    const { schedules, queues, notifications } = client;
    const changes = {
      setSchedule: schedules.set('s', { cron: '* * * * *', job: { exec: { command: 'true' } } }),
      resumeSchedule: schedules.resume('s', { ifRevision: 2 }),
      deleteSchedule: schedules.delete('s'),
      setQueue: queues.set('q', { maxRunning: 1 }, { ifRevision: 1 }),
      redriveQueue: queues.redrive('q'),
      redriveNotification: notifications.redrive('n'),
      deleteNotification: notifications.delete('n'),
      retryJob: client.retry('j'),
      changeJob: client.change('j', { priority: 1, ifRevision: 1 }),
    };
    await Promise.all(Object.values(changes));
    expect(asked.sort()).toEqual(Object.keys(changes).sort());
  } finally {
    client.close();
    await server.stop(0);
  }
});
