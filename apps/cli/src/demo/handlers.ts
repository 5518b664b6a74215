import { defineHandler } from '@synod/client';
import { ORDER_HANDLERS } from './orders.js';
import { simulateWork } from './simulate-work.js';

interface Email {
  readonly template: string;
  readonly to: string;
}

interface Photos {
  readonly album: string;
  readonly widths: readonly number[];
}

const sendEmail = defineHandler<Email>('send-email').handler(async ({ payload, jobId, log, progress, signal }) => {
  log(`Rendering ${payload.template}`);
  progress(0.5, `sending to ${payload.to}`);
  await simulateWork(2_000, signal);
  return { messageId: `${jobId}@example.org` };
});

const resizePhoto = defineHandler<Photos>('resize-photo').handler(async (context) => {
  const { payload, arrayIndex = 0, attempt, progress, signal } = context;
  const photo = `${payload.album}/${arrayIndex}`;
  if (attempt === 1 && arrayIndex % 40 === 7) throw new Error(`${photo}.jpg is still being uploaded`);
  for (const [index, width] of payload.widths.entries()) {
    await simulateWork(700, signal);
    progress((index + 1) / payload.widths.length, `${width} pixels wide`);
  }
  return { files: payload.widths.map((width) => `${photo}-${width}.webp`) };
});

/** The handlers that the demo's job files name. They wait instead of working, and send or write nothing. */
export const DEMO_HANDLERS = [sendEmail, resizePhoto, ...ORDER_HANDLERS];
