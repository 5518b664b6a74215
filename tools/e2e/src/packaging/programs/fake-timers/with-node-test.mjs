import { mock, test } from 'node:test';
import { checks, FAKE_NOW_MS } from './checks.cjs';

if (process.env.FAKED === 'before') mock.timers.enable({ now: FAKE_NOW_MS });
const synod = { ...(await import('@synod/client')), ...(await import('@synod/client/testing')) };
if (process.env.FAKED === 'after') mock.timers.enable({ now: FAKE_NOW_MS });

for (const [name, check] of Object.entries(checks)) await test(name, () => check(synod, (ms) => mock.timers.tick(ms)));
