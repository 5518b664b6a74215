import type { SetWorkerHolds } from '@synod/jobs';
