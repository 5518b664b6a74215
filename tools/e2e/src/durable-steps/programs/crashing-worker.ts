// A worker for bookings that prints the name and key of each step, and kills itself in the step `refund`.
import { SynodWorker } from '@synod/client';
import { bookingHandler } from '../booking.js';

const handler = bookingHandler((name, key) => {
  process.stdout.write(`${name} ${key}\n`);
  if (name === 'refund') process.kill(process.pid, 'SIGKILL');
});

void new SynodWorker({ workerId: process.env['WORKER_ID'] ?? '', handlers: [handler] }).start();
