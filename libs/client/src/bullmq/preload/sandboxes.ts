// A sandbox inherits the preload with its worker's variables. One that is given an `env` of its own would lose it, and
// the queues that its processor creates would be on Redis.
import type * as Bullmq from 'bullmq';
import { VARIABLES } from '../environment.js';

/** Tokens are not passed on, because the program may have left them out on purpose. */
const PASSED_ON = ['SYNOD_ADDRESS', ...Object.values(VARIABLES)];

export function preloadInSandboxes(prototype: Bullmq.Child, preloadFile: string): void {
  const init = Reflect.get(prototype, 'init');
  prototype.init = function () {
    const options = this['opts'] as Bullmq.SandboxedOptions;
    const name = options.useWorkerThreads ? 'workerThreadsOptions' : 'workerForkOptions';
    const env = options[name]?.env;
    if (typeof env === 'object' && env !== null) {
      this['opts'] = { ...options, [name]: { ...options[name], env: withPreload(env, preloadFile) } };
    }
    return init.call(this);
  };
}

function withPreload(env: NodeJS.ProcessEnv, preloadFile: string): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => PASSED_ON.includes(name));
  return {
    ...Object.fromEntries(inherited),
    ...env,
    NODE_OPTIONS: `${env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(preloadFile)}`,
  };
}
