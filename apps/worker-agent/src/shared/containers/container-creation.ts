import { closeSync, openSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { NOT_EXECUTABLE } from '../execution/executable.js';
import type { ContainerOrder } from '../protocol/container-order.js';
import type { ContainerPlan } from './container-plan.js';
import type { ContainerEngine, Image } from './engine.js';
import { hasCode, refusal } from './errors.js';

/** Failures that another host may not have, although the engine answers: a full disk, or no init program. */
const HOST_FAULT =
  /no space left|disk quota|read-only file system|input\/output error|too many open files|init binary/i;

/** The client lost its connection. If the engine was restarted, it may answer again by the time that it is checked. */
const BROKEN_CONNECTION =
  /error during connect|cannot connect to the docker daemon|^(unexpected )?EOF$|context canceled/i;

/** Returns the job's image, and pulls it first if the job's policy says so. The pull's output goes to `progress`. */
export async function obtainImage(
  engine: ContainerEngine,
  { image: name, pull, pullTimeoutMs }: ContainerOrder,
  progress: Writable,
  signal: AbortSignal,
): Promise<Image> {
  const find = () => blamingJob(engine, engine.image(name), `the image ${name} can't be used`);
  const present = await find();
  if (present !== undefined && pull !== 'always') return present;
  if (pull === 'never') throw refusal(`the image ${name} is not on this host, and the job has pull: never`);
  progress.write(`Pulling ${name}\n`);
  await blamingJob(engine, engine.pull(name, progress, pullTimeoutMs, signal), `the image ${name} can't be pulled`);
  const pulled = await find();
  if (pulled === undefined) throw refusal(`the image ${name} is not on this host, although it was pulled`);
  return pulled;
}

export async function createContainer(engine: ContainerEngine, plan: ContainerPlan, root: string): Promise<void> {
  const variables = openUnlinked(root, Buffer.from(plan.variables.file));
  try {
    const creation = engine.create(plan.createArguments, variables, plan.variables.carried);
    await blamingJob(engine, creation, "its container can't be created", NOT_EXECUTABLE);
  } finally {
    closeSync(variables);
  }
}

/** Opens a file with this content for reading. The file has no name, so it disappears with its last reader. */
export function openUnlinked(directory: string, content: Buffer): number {
  const path = join(directory, 'stdin');
  const writer = openSync(path, 'w', 0o600);
  try {
    const reader = openSync(path, 'r');
    unlinkSync(path);
    writeFileSync(writer, content);
    return reader;
  } finally {
    closeSync(writer);
  }
}

/**
 * `podman` and `docker` exit with the same status for a bad request and for a broken engine. So after a failure this
 * function checks the engine's health. If the engine answers, the error is reported as the job's fault.
 */
async function blamingJob<Value>(
  engine: ContainerEngine,
  request: Promise<Value>,
  what: string,
  exitCode: number | null = null,
): Promise<Value> {
  try {
    return await request;
  } catch (error) {
    if (hasCode(error, 'engineFailed') && BROKEN_CONNECTION.test(error.message)) throw error;
    const isTimeout = hasCode(error, 'pullTimedOut');
    if (!isTimeout && (!hasCode(error, 'engineFailed') || HOST_FAULT.test(error.message))) throw error;
    await engine.facts();
    throw isTimeout ? error : refusal(`${what}: ${(error as Error).message}`, exitCode);
  }
}
