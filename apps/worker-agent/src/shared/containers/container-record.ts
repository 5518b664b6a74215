import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errnoOf } from '../platform/platform.js';
import type { EngineKind, EngineProgram } from '../protocol/container-order.js';

/** Where an attempt's lease directory is mounted in its container. */
export const LEASE_TARGET = '/synod/lease';
/** The file in an attempt's directory that names its container. It has one line, so that the watchdog can read it. */
export const RECORD_FILE = 'container';

/**
 * What an attempt's directory says about its container, from before the container is created until it is gone. With it,
 * the guard, the watchdog and a later agent can each end the container.
 *
 * The record comes with an empty *lease directory*, which has the container's name and is mounted into the container.
 * That mount gives us two things without the engine's help. Once the directory is removed, the container can't start
 * any more, even if a frozen engine still holds the request. And the container's processes are exactly those whose
 * mount table lists the directory.
 */
export class ContainerRecord {
  private constructor(
    readonly attemptRoot: string,
    readonly name: string,
    readonly engine: EngineProgram,
  ) {}

  static create(attemptRoot: string, name: string, engine: EngineProgram): ContainerRecord {
    const record = new ContainerRecord(attemptRoot, name, engine);
    writeFileSync(join(attemptRoot, RECORD_FILE), `${name} ${engine.kind} ${engine.path}\n`, { mode: 0o600 });
    mkdirSync(record.leaseDirectory);
    return record;
  }

  /** Returns undefined if the attempt has no container. */
  static read(attemptRoot: string): ContainerRecord | undefined {
    try {
      const line = readFileSync(join(attemptRoot, RECORD_FILE), 'utf8');
      const [, name, kind, path] = /^(\S+) (podman|docker) (.+)\n$/.exec(line) ?? [];
      if (name === undefined || path === undefined) return undefined;
      return new ContainerRecord(attemptRoot, name, { kind: kind as EngineKind, path });
    } catch (error) {
      if (errnoOf(error) === 'ENOENT' || errnoOf(error) === 'ENOTDIR') return undefined;
      throw error;
    }
  }

  get leaseDirectory(): string {
    return join(this.attemptRoot, this.name);
  }

  /** Makes every later start of the container fail. */
  revoke(): void {
    rmSync(this.leaseDirectory, { recursive: true, force: true });
  }

  /** Call this when the container is gone. */
  delete(): void {
    this.revoke();
    rmSync(join(this.attemptRoot, RECORD_FILE), { force: true });
  }
}
