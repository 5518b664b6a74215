import { test, vi } from 'vitest';
import { checks, FAKE_NOW_MS } from './checks.cjs';

if (process.env.FAKED === 'before') vi.useFakeTimers({ now: FAKE_NOW_MS });
const synod = { ...(await import('@synod/client')), ...(await import('@synod/client/testing')) };
if (process.env.FAKED === 'after') vi.useFakeTimers({ now: FAKE_NOW_MS });

for (const [name, check] of Object.entries(checks)) test(name, () => check(synod, vi.advanceTimersByTime));
