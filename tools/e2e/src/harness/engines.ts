import { dockerMissing, TestDocker } from './docker.js';
import { podmanMissing, TestPodman } from './podman.js';
import type { EngineClient, TestEngine } from './test-engine.js';

const CHOSEN = process.env['SYNOD_E2E_ENGINE'] ?? 'podman';
if (CHOSEN !== 'podman' && CHOSEN !== 'docker') throw new Error('SYNOD_E2E_ENGINE must be podman or docker');

/** The engine that the container specs use, which is also the name of its own client. */
export const ENGINE: EngineClient = CHOSEN;

/** The clients that can drive that engine. */
export const ENGINE_CLIENTS: readonly EngineClient[] = ENGINE === 'docker' ? ['docker'] : ['podman', 'docker'];

/** Returns the reason why tests can't use the engine, or undefined if they can. Under `CI=true` it throws instead. */
export function engineMissing(): string | undefined {
  return ENGINE === 'docker' ? dockerMissing() : podmanMissing();
}

/** Starts the engine, ready for calls of `client`. */
export async function startEngine(client: EngineClient = ENGINE): Promise<TestEngine> {
  if (ENGINE === 'docker') return TestDocker.start();
  const podman = await TestPodman.start();
  if (client === 'docker') await podman.serveDocker();
  return podman;
}
