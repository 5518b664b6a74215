// Code samples that must fail lint, to prove that the lint rules work. Each case is linted as if it were at the path
// `as`, and must be reported by the rule `rule`. If the case has a `message`, the report must match it.
// The cases for @nx/enforce-module-boundaries matter most: that rule silently passes when it can't find a project.
import { join, relative } from 'node:path';
import { ROOT, filesUnder } from '../lib/workspace.mjs';

/** Returns the path of an existing spec file in the project. Type-aware lint rules only work on paths that exist. */
function specOf(root) {
  const [spec] = filesUnder(join(ROOT, root, 'src'), (path) => path.endsWith('.spec.ts'));
  return spec === undefined ? `${root}/src/index.spec.ts` : relative(ROOT, spec);
}

const NX = '@nx/enforce-module-boundaries';
const LAYERS = 'synod/coordinator-layers';
const AGENT_ORDER = 'synod/agent-order';
const JOBS_ORDER = 'synod/jobs-order';
const OLD_LEVELS = 'levels/no-old-levels';
const CORE = 'libs/hashing/src/index.ts';
const ADAPTER = 'libs/observability/src/index.ts';
const WORKER = 'libs/client/src/worker';

/** Code that only the state machine and the migrations may contain, by what it does. */
const OLD_LEVEL_CONDITIONS = {
  'imports an old feature level': `import { VALUES_LEVEL as level } from '@synod/jobs';\nexport const x = level;\n`,
  'declares an old feature level': `export const NEW_LOG_LEVEL = 14;\n`,
  'compares with an old feature level': `export const x = (view: { featureLevel: number }) => view.featureLevel < 18;\n`,
};

/** Code that only a safeguard of the TypeScript worker may contain, by what it does. */
const RUNTIME_IMPORTS = {
  'imports node:v8': `import { setFlagsFromString } from 'node:v8';\nexport const x = setFlagsFromString;\n`,
  'imports vm': `import { runInNewContext } from 'vm';\nexport const x = runInNewContext;\n`,
  'imports node:inspector': `import { Session } from 'node:inspector';\nexport const x = Session;\n`,
  'subscribes to a channel': `import { subscribe } from 'node:diagnostics_channel';\nexport const x = subscribe;\n`,
  'imports createHook': `import { createHook } from 'node:async_hooks';\nexport const x = createHook;\n`,
  'imports all of async_hooks': `import * as hooks from 'node:async_hooks';\nexport const x = hooks;\n`,
  'imports the process': `import running from 'node:process';\nexport const x = running;\n`,
};
const RUNTIME_SYNTAX = {
  'listens to the process': `process.on('uncaughtException', () => undefined);\n`,
  'replaces a method of the process': `process.chdir = () => undefined;\n`,
  'replaces a global': `globalThis.fetch = () => Promise.reject(new Error());\n`,
  'patches a prototype': `Promise.prototype.catch = () => Promise.resolve();\n`,
  'defines a property of a built-in class': `Object.defineProperty(Error, 'x', { value: 1 });\n`,
  'assigns to a prototype': `Object.assign(Error.prototype, { x: 1 });\n`,
  'uses Symbol.hasInstance': `export const x = Symbol.hasInstance;\n`,
  'changes the prototype of an object': `Reflect.setPrototypeOf({}, null);\n`,
  'lists private symbols': `export const x = Object.getOwnPropertySymbols(new Error());\n`,
  'observes garbage collection': `export const x = new WeakRef({});\n`,
  'forces a garbage collection': `globalThis.gc?.();\n`,
  'imports dynamically': `export const x = import('node:v8');\n`,
};

function casesInWorkerCore(samples, rule) {
  return Object.entries(samples).map(([what, code]) => ({
    name: `the worker's core ${what}`,
    as: `${WORKER}/core/runner.ts`,
    rule,
    message: /Only worker\/safeguards/,
    code,
  }));
}

export const CASES = [
  ...casesInWorkerCore(RUNTIME_IMPORTS, 'no-restricted-imports'),
  ...casesInWorkerCore(RUNTIME_SYNTAX, 'no-restricted-syntax'),
  ...['core/runner.ts', 'handlers/context.ts', 'durable/host.ts'].map((path) => ({
    name: `the worker's ${path} imports the type of a safeguard`,
    as: `${WORKER}/${path}`,
    rule: 'no-restricted-imports',
    code: `import type { Leftovers } from '../safeguards/leftovers/leftovers.js';\nexport type X = Leftovers;\n`,
  })),
  {
    name: 'the file that assembles the worker imports node:v8',
    as: `${WORKER}/worker.ts`,
    rule: 'no-restricted-imports',
    code: RUNTIME_IMPORTS['imports node:v8'],
  },
  {
    name: 'two files of the client import each other',
    as: 'libs/client/src/index.ts',
    rule: 'import(no-cycle)',
    code: `import { y } from './other.js';\nexport const x = (): unknown => y;\n`,
    beside: { 'other.ts': `import { x } from './case.js';\nexport const y = (): unknown => x;\n` },
  },
  {
    name: 'two files of the client import the types of each other',
    as: 'libs/client/src/index.ts',
    rule: 'import(no-cycle)',
    code: `import type { Y } from './other.js';\nexport type X = Y[];\n`,
    beside: { 'other.ts': `import type { X } from './case.js';\nexport type Y = { x: X };\n` },
  },
{
name: 'the console turns a string into HTML', as: 'apps/console/src/main.tsx', rule: 'no-restricted-syntax', code: `export const x = <p dangerouslySetInnerHTML={{ __html: location.hash }} />;\n` },
  {
    name: 'core imports an adapter',
    as: CORE,
    rule: NX,
    code: `import { it } from '@synod/storage';\nexport const x = it;\n`,
  },
  {
    name: 'core imports a contract',
    as: CORE,
    rule: NX,
    code: `import { it } from '@synod/wire';\nexport const x = it;\n`,
  },
  {
    name: 'core imports an app',
    as: CORE,
    rule: NX,
    code: `import { it } from '@synod/coordinator';\nexport const x = it;\n`,
  },
  {
    name: 'core imports testing in a source',
    as: CORE,
    rule: NX,
    code: `import { it } from '@synod/testkit';\nexport const x = it;\n`,
  },
  {
    name: 'core imports another project by path',
    as: CORE,
    rule: NX,
    code: `import { it } from '../../storage/src/index.js';\nexport const x = it;\n`,
  },
  {
    name: 'core imports an npm package (nx)',
    as: CORE,
    rule: NX,
    code: `import pino from 'pino';\nexport const x = pino;\n`,
  },
  {
    name: 'core imports an npm package',
    as: CORE,
    rule: 'no-restricted-imports',
    code: `import pino from 'pino';\nexport const x = pino;\n`,
  },
  {
    name: 'core imports node:fs',
    as: CORE,
    rule: 'no-restricted-imports',
    code: `import { readFileSync } from 'node:fs';\nexport const x = readFileSync;\n`,
  },
  {
    name: 'core imports fs',
    as: CORE,
    rule: 'no-restricted-imports',
    code: `import { readFileSync } from 'fs';\nexport const x = readFileSync;\n`,
  },
  { name: 'core uses Date.now', as: CORE, rule: 'no-restricted-properties', code: `export const x = Date.now();\n` },
  { name: 'core uses new Date', as: CORE, rule: 'no-restricted-globals', code: `export const x = new Date();\n` },
  {
    name: 'core uses Math.random',
    as: CORE,
    rule: 'no-restricted-properties',
    code: `export const x = Math.random();\n`,
  },
  { name: 'core uses Math.log', as: CORE, rule: 'no-restricted-properties', code: `export const x = Math.log(2);\n` },
  {
    name: 'core takes random from Math',
    as: CORE,
    rule: 'no-restricted-properties',
    code: `const { random } = Math;\nexport const x = random;\n`,
  },
  { name: 'core uses setTimeout', as: CORE, rule: 'no-restricted-globals', code: `setTimeout(() => undefined, 1);\n` },
  {
    name: 'core uses performance',
    as: CORE,
    rule: 'no-restricted-globals',
    code: `export const x = performance.now();\n`,
  },
  { name: 'core uses Intl', as: CORE, rule: 'no-restricted-globals', code: `export const x = new Intl.Collator();\n` },
  {
    name: 'core uses globalThis',
    as: CORE,
    rule: 'no-restricted-globals',
    code: `export const x = globalThis.Date;\n`,
  },
  {
    name: 'core uses toLocaleString',
    as: CORE,
    rule: 'no-restricted-syntax',
    code: `export const x = (5).toLocaleString();\n`,
  },
  {
    name: 'core uses localeCompare',
    as: CORE,
    rule: 'no-restricted-syntax',
    code: `export const x = 'a'.localeCompare('b');\n`,
  },
  {
    name: 'core uses await',
    as: CORE,
    rule: 'no-restricted-syntax',
    code: `export async function x(y: PromiseLike<void>) {\n  await y;\n}\n`,
  },
  { name: 'core uses top-level await', as: CORE, rule: 'no-restricted-syntax', code: `export const x = await 5;\n` },
  {
    name: 'core uses an async arrow',
    as: CORE,
    rule: 'no-restricted-syntax',
    code: `export const x = async () => 5;\n`,
  },
  {
    name: 'core imports dynamically',
    as: CORE,
    rule: 'no-restricted-syntax',
    code: `export const x = () => import('@synod/base');\n`,
  },
  {
    name: 'core uses Promise',
    as: CORE,
    rule: 'no-restricted-globals',
    code: `export const x = Promise.resolve(5);\n`,
  },
  {
    name: 'core sorts numbers as strings',
    as: CORE,
    rule: 'typescript(require-array-sort-compare)',
    code: `export const x = [3, 20].sort();\n`,
  },
  {
    name: 'consensus imports jobs',
    as: 'libs/consensus/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/jobs';\nexport const x = it;\n`,
  },
  {
    name: 'a spec of consensus imports jobs',
    as: specOf('libs/consensus'),
    rule: NX,
    code: `import { it } from '@synod/jobs';\nexport const x = it;\n`,
  },
  {
    name: 'jobs imports scheduling',
    as: 'libs/jobs/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/scheduling';\nexport const x = it;\n`,
  },
  {
    name: 'base imports core',
    as: 'libs/base/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/hashing';\nexport const x = it;\n`,
  },
  {
    name: 'wire imports core',
    as: 'libs/wire/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/jobs';\nexport const x = it;\n`,
  },
  {
    name: 'a contract imports an app',
    as: 'libs/contracts/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/coordinator';\nexport const x = it;\n`,
  },
  {
    name: 'a contract imports an adapter',
    as: 'libs/contracts/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/rpc';\nexport const x = it;\n`,
  },
  {
    name: 'an adapter imports an app',
    as: ADAPTER,
    rule: NX,
    code: `import { it } from '@synod/coordinator';\nexport const x = it;\n`,
  },
  {
    name: 'an adapter imports testing in a source',
    as: ADAPTER,
    rule: NX,
    code: `import { it } from '@synod/testkit';\nexport const x = it;\n`,
  },
  {
    name: 'the client imports consensus',
    as: 'libs/client/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/consensus';\nexport const x = it;\n`,
  },
  {
    name: 'rpc imports contracts',
    as: 'libs/rpc/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/contracts';\nexport const x = it;\n`,
  },
  {
    name: 'the testkit imports more than base',
    as: 'libs/testkit/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/jobs';\nexport const x = it;\n`,
  },
  {
    name: 'an app imports another app',
    as: 'apps/cli/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/coordinator';\nexport const x = it;\n`,
  },
  {
    name: 'an app imports testing',
    as: 'apps/coordinator/src/index.ts',
    rule: NX,
    code: `import { it } from '@synod/testkit';\nexport const x = it;\n`,
  },
  { name: 'export *', as: ADAPTER, rule: 'no-restricted-syntax', code: `export * from './other.js';\n` },
  { name: 'export * as', as: ADAPTER, rule: 'no-restricted-syntax', code: `export * as other from './other.js';\n` },
  { name: 'a default export', as: ADAPTER, rule: 'no-restricted-syntax', code: `export default 5;\n` },
  {
    name: 'a default export by name',
    as: ADAPTER,
    rule: 'no-restricted-syntax',
    code: `const x = 5;\nexport { x as default };\n`,
  },
  {
    name: 'a default export in a core spec',
    as: specOf('libs/hashing'),
    rule: 'no-restricted-syntax',
    code: `export default 5;\n`,
  },
  {
    name: 'an unused eslint-disable',
    as: ADAPTER,
    rule: null,
    message: /unused eslint-disable/i,
    code: `// eslint-disable-next-line no-console\nexport const x = 5;\n`,
  },
  {
    name: 'a floating promise',
    as: ADAPTER,
    rule: 'typescript(no-floating-promises)',
    code: `const f = async (): Promise<void> => {};\nf();\n`,
  },
  { name: 'an unused import', as: ADAPTER, rule: 'eslint(no-unused-vars)', code: `import { join } from 'node:path';\n` },
  {
    name: 'a value that is never read',
    as: ADAPTER,
    rule: 'eslint(no-useless-assignment)',
    code: `export function f(): number {\n  let x = 1;\n  x = 2;\n  return x;\n}\n`,
  },
  {
    name: 'an explicit any',
    as: ADAPTER,
    rule: '@typescript-eslint/no-explicit-any',
    code: `export const x: any = 5;\n`,
  },
  {
    name: 'a switch that misses a member',
    as: ADAPTER,
    rule: 'typescript(switch-exhaustiveness-check)',
    code: `export function f(x: 'a' | 'b'): number {\n  switch (x) {\n    case 'a':\n      return 1;\n  }\n  return 2;\n}\n`,
  },
  {
    name: 'an object literal spread into another',
    as: ADAPTER,
    rule: 'no-restricted-syntax',
    message: /properties directly/,
    code: `export const x = { ...{ a: 1, b: 2 }, c: 3 };\n`,
  },
  {
    name: 'an array literal spread into another',
    as: ADAPTER,
    rule: 'no-restricted-syntax',
    message: /elements directly/,
    code: `export const x = [...[1, 2], 3];\n`,
  },
  {
    name: 'a paired declaration',
    as: ADAPTER,
    rule: 'no-restricted-syntax',
    message: /one assignment/,
    code: `export const [a, b] = [1, 2];\n`,
  },
  {
    name: 'a paired assignment',
    as: ADAPTER,
    rule: 'no-restricted-syntax',
    message: /one assignment/,
    code: `export let a, b;\n[a, b] = [1, 2];\n`,
  },
  {
    name: 'the kernel imports a feature',
    as: 'apps/coordinator/src/kernel/kernel.ts',
    rule: LAYERS,
    message: /kernel imports nothing/,
    code: `import * as it from '../features/jobs/index.js';\nexport const x = it;\n`,
  },
  {
    name: 'the kernel imports the API',
    as: 'apps/coordinator/src/kernel/kernel.ts',
    rule: LAYERS,
    message: /kernel imports nothing/,
    code: `import * as it from '../api/rpc.js';\nexport const x = it;\n`,
  },
  {
    name: 'the API imports a feature',
    as: 'apps/coordinator/src/api/rpc.ts',
    rule: LAYERS,
    message: /API imports no feature/,
    code: `import * as it from '../features/jobs/index.js';\nexport const x = it;\n`,
  },
  {
    name: 'a feature reaches into another',
    as: 'apps/coordinator/src/features/jobs/index.ts',
    rule: LAYERS,
    message: /index/,
    code: `import * as it from '../workers/heartbeat-hub.js';\nexport const x = it;\n`,
  },
  {
    name: 'a feature imports the list of features',
    as: 'apps/coordinator/src/features/jobs/index.ts',
    rule: LAYERS,
    message: /assemble the coordinator/,
    code: `import * as it from '../../features.js';\nexport const x = it;\n`,
  },
  {
    name: 'two features import each other',
    as: 'apps/coordinator/src/features/workers/index.ts',
    rule: LAYERS,
    message: /cycle/,
    code: `import * as it from '../jobs/index.js';\nexport const x = it;\n`,
  },
  {
    name: 'the agent imports the guard',
    as: 'apps/worker-agent/src/agent/bootstrap.ts',
    rule: AGENT_ORDER,
    message: /different processes/,
    code: `import * as it from '../guard/execution/launch.js';\nexport const x = it;\n`,
  },
  {
    name: 'the guard imports the agent',
    as: 'apps/worker-agent/src/guard/guard.ts',
    rule: AGENT_ORDER,
    message: /different processes/,
    code: `import * as it from '../agent/config/options.js';\nexport const x = it;\n`,
  },
  {
    name: 'code that both processes share imports the guard',
    as: 'apps/worker-agent/src/shared/output/segments.ts',
    rule: AGENT_ORDER,
    message: /comes before/,
    code: `import * as it from '../../guard/guard.js';\nexport const x = it;\n`,
  },
  {
    name: 'the model of jobs imports the life cycle',
    as: 'libs/jobs/src/model/jobs-state.ts',
    rule: JOBS_ORDER,
    message: /comes before/,
    code: `import * as it from '../life-cycle/finish-job.js';\nexport const x = it;\n`,
  },
  {
    name: 'a feature of jobs imports a later feature',
    as: 'libs/jobs/src/features/queues/handlers.ts',
    rule: JOBS_ORDER,
    message: /comes before/,
    code: `import * as it from '../schedules/firing.js';\nexport const x = it;\n`,
  },
  {
    name: 'a record of jobs imports a type from a later folder',
    as: 'libs/jobs/src/model/records/jobs/job.ts',
    rule: JOBS_ORDER,
    message: /comes before/,
    code: `import type { JobsState } from '../../jobs-state.js';\nexport type X = JobsState;\n`,
  },
  {
    name: 'a folder of jobs has no place in the order',
    as: 'libs/jobs/src/features/unlisted/handlers.ts',
    rule: JOBS_ORDER,
    message: /need a place/,
    code: `import * as it from '../../model/jobs-state.js';\nexport const x = it;\n`,
  },
  {
    name: 'the life cycle decides by the flag cancelRequested',
    as: 'libs/jobs/src/life-cycle/snooze.ts',
    rule: 'no-restricted-syntax',
    message: /Ask for the phase/,
    code: `export const x = (job: { cancelRequested: boolean }) => job.cancelRequested;\n`,
  },
  {
    name: 'a feature of jobs asks whether a clean-up is running',
    as: 'libs/jobs/src/features/queues/handlers.ts',
    rule: 'no-restricted-syntax',
    message: /Ask for the phase/,
    code: `export const x = (journal?: { cleanUp?: { state: string } }) => journal?.cleanUp?.state === 'running';\n`,
  },
  {
    name: 'a feature of jobs moves a job',
    as: 'libs/jobs/src/features/queues/handlers.ts',
    rule: 'no-restricted-syntax',
    message: /Only the folder life-cycle/,
    code: `export const x = (state: { jobs: { move(): void } }) => state.jobs.move();\n`,
  },
  {
    name: 'two record declarations load each other',
    as: 'libs/jobs/src/model/records/workflows/workflow.ts',
    rule: JOBS_ORDER,
    message: /cycle/,
    code: `import * as it from '../jobs/job.js';\nexport const x = it;\n`,
  },
  ...Object.entries(OLD_LEVEL_CONDITIONS).map(([what, code]) => ({
    name: `the coordinator ${what}`,
    as: 'apps/coordinator/src/api/rpc-context.ts',
    rule: OLD_LEVELS,
    code,
  })),
];

/** Code that must pass lint, to catch a rule that reports everything. */
export const PASSING = [
  ...Object.entries({ ...RUNTIME_IMPORTS, ...RUNTIME_SYNTAX }).map(([what, code]) => ({
    name: `a safeguard ${what}`,
    as: `${WORKER}/safeguards/leftovers/leftovers.ts`,
    code,
  })),
  {
    name: 'a conditional spread and a swap',
    as: ADAPTER,
    code: `export function f(x: number[]): object {\n  [x[0], x[1]] = [x[1], x[0]];\n  return { ...(x.length > 1 && { x }) };\n}\n`,
  },
  { name: 'core imports base', as: CORE, code: `import * as base from '@synod/base';\nexport const x = base;\n` },
  {
    name: 'scheduling imports jobs and hashing',
    as: 'libs/scheduling/src/index.ts',
    code: `import * as jobs from '@synod/jobs';\nimport * as hashing from '@synod/hashing';\nexport const x = [jobs, hashing];\n`,
  },
  {
    name: 'a core spec imports the testkit, npm and Node',
    as: specOf('libs/hashing'),
    code: `import { readFileSync } from 'node:fs';\nimport fc from 'fast-check';\nimport * as testkit from '@synod/testkit';\nexport const x = [fc, readFileSync, testkit];\n`,
  },
  {
    name: 'an adapter imports a contract',
    as: 'libs/discovery/src/index.ts',
    code: `import * as contracts from '@synod/contracts';\nexport const x = contracts;\n`,
  },
  {
    name: 'the client imports wire',
    as: 'libs/client/src/index.ts',
    code: `import * as wire from '@synod/wire';\nexport const x = wire;\n`,
  },
  {
    name: 'the simulator imports an app and the testkit',
    as: 'tools/simulator/src/index.ts',
    code: `import * as coordinator from '@synod/coordinator';\nimport * as testkit from '@synod/testkit';\nexport const x = [coordinator, testkit];\n`,
  },
  {
    name: 'a feature imports the index of another',
    as: 'apps/coordinator/src/features/jobs/index.ts',
    code: `import * as it from '../workers/index.js';\nexport const x = it;\n`,
  },
  {
    name: 'a feature of jobs imports the life cycle',
    as: 'libs/jobs/src/features/queues/handlers.ts',
    code: `import * as it from '../../life-cycle/finish-job.js';\nexport const x = it;\n`,
  },
  {
    name: 'two records of jobs name the types of each other',
    as: 'libs/jobs/src/model/records/workflows/workflow.ts',
    code: `import type { JobSpec } from '../jobs/job.js';\nexport type X = JobSpec;\n`,
  },
  {
    name: 'the coordinator compares with the lowest level that serves, and with a newer level',
    as: 'apps/coordinator/src/api/rpc-context.ts',
    code: `import { ISOLATION_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';\nexport const x = (level: number) => level >= MIN_SERVING_LEVEL && level < ISOLATION_LEVEL;\n`,
  },
  {
    name: 'the state machine compares with an old feature level',
    as: 'libs/jobs/src/features/queues/handlers.ts',
    code: OLD_LEVEL_CONDITIONS['compares with an old feature level'],
  },
];
