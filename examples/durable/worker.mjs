// Runs the four programs on a cluster. Requests to other services are only printed.
import { SynodWorker } from '@synod/client';
import { accountEventsHandler } from './account-events.mjs';
import { bookingHandler } from './booking.mjs';
import { cartHandler } from './cart.mjs';
import { subscriptionHandler } from './subscription.mjs';

const print = (action) => (request) => console.log(action, JSON.stringify(request));

const worker = new SynodWorker({
  handlers: [
    bookingHandler({ book: print('book'), release: print('release') }),
    cartHandler({ order: print('order') }),
    subscriptionHandler({ charge: print('charge'), suspend: print('suspend') }),
    accountEventsHandler({ append: print('append') }),
  ],
});

const stop = () => worker.stop();
process.once('SIGTERM', stop).once('SIGINT', stop);
await worker.start();
