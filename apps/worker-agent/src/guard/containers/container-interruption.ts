import { constants } from 'node:os';
import type { CallResult } from '../../shared/containers/engine-call.js';
import type { ContainerEngine, ContainerEvent, ContainerState } from '../../shared/containers/engine.js';

/**
 * The exit statuses that either the engine or the job can cause. 137 and 143 follow SIGKILL and SIGTERM. Docker records
 * 255 if it has lost track of a container's process, which can happen while the daemon shuts down.
 */
const AMBIGUOUS_STATUSES: ReadonlySet<number | null> = new Set([137, 143, 255]);

/** The events that an engine logs when somebody asks it to end a container. */
const STOP_ACTIONS: ReadonlySet<string> = new Set(['kill', 'stop', 'restart']);
/** The signals that make a `kill` event a request to stop the container. Other signals, such as SIGHUP, don't. */
const STOP_SIGNALS: ReadonlySet<number> = new Set([constants.signals.SIGKILL, constants.signals.SIGTERM]);

/** The engine's events are searched from this long before the container's end. */
const EVENTS_BEFORE_MS = 30_000;
/** The engine logs a container's end a little later than it happened, and its clock may be ahead of this host's. */
const EVENTS_AFTER_MS = 1_000;

export interface EndedContainer {
  readonly name: string;
  readonly state: ContainerState;
  /** How the client that was attached to the container exited, and when, as Unix time. */
  readonly client: CallResult;
  readonly clientExitedAtMs: number;
}

/**
 * Whether the engine ended a container, so that the exit status says nothing about the job. Never rejects.
 *
 * It doesn't matter whether the engine answered afterwards. Calls to a socket that systemd holds just wait for the next
 * daemon, and a job may well finish a moment before a restart. Instead, containers have SIGKILL as their stop signal,
 * so a job can't turn the engine's stop into a status of its own choice. That leaves two cases to examine.
 */
export async function wasInterrupted(
  engine: ContainerEngine,
  container: EndedContainer,
  nowMs: number,
): Promise<boolean> {
  const { name, state, client, clientExitedAtMs } = container;
  // The connection broke before the container ended. The next daemon has killed the container, or has found it gone
  // and recorded a default status, which can be 0.
  if (client.status !== state.exitCode && state.finishedAtMs > clientExitedAtMs) return true;
  // Docker can overwrite the recorded exit status after its client has exited, so check the client's status too.
  const isAmbiguous = AMBIGUOUS_STATUSES.has(state.exitCode) || AMBIGUOUS_STATUSES.has(client.status);
  if (!isAmbiguous || state.outOfMemory) return false;
  if (state.stoppedByUser) return true;

  const untilMs = Math.max(nowMs, state.finishedAtMs) + EVENTS_AFTER_MS;
  const events = await engine.events(name, state.finishedAtMs - EVENTS_BEFORE_MS, untilMs).catch(() => []);
  if (events.some(isStopRequest)) return true;
  // Docker keeps its events in memory, so a daemon that doesn't know of the end has been restarted since. Podman has no
  // daemon, and may be configured to keep no events.
  return engine.program.kind === 'docker' && !events.some(({ action }) => action === 'die');
}

function isStopRequest({ action, signal }: ContainerEvent): boolean {
  return STOP_ACTIONS.has(action) && (signal === undefined || STOP_SIGNALS.has(signal));
}
