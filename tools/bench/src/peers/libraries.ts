import { bullmq } from './bullmq.js';
import { graphileWorker } from './graphile-worker.js';
import type { JobLibrary } from './job-library.js';
import { pgBoss } from './pg-boss.js';
import { synod } from './synod.js';

export const LIBRARIES = { synod, bullmq, graphileWorker, pgBoss } satisfies Record<string, JobLibrary>;
export type LibraryName = keyof typeof LIBRARIES;
