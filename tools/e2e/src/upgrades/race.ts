import type * as Client from '@synod/client';

/** Returns the handler `race`. It races a call, which no worker runs, against the signal `stop`, and then cancels the call. */
export function race({ defineHandler }: typeof Client) {
  return defineHandler('race').handler(async ({ patched, publish, start, select, cancelCall }) => {
    const isInsured = await patched('insurance');
    publish({ stage: 'packing' });
    const pack = await start('pack', defineHandler<null>('never-packed').job(null));
    const { kind } = await select('first', { calls: [pack], signals: ['stop'] });
    await cancelCall('unpack', pack);
    return { isInsured, winner: kind, callId: pack.jobId };
  });
}
