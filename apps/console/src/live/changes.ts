import { computed, effect, signal } from '@preact/signals';
import { current, findCoordinator } from '../api/coordinators.js';
import { withBase } from '../api/public-url.js';
import { needsToken } from '../api/requests.js';
import { StreamHub, RENEW_EVERY_MS, type StreamUpdate } from './stream-hub.js';
import type { Topic } from './topics.js';

const TICK_MS = 1_000;

const isVisible = signal(!document.hidden);
/** True while the user has paused the console's automatic updates. */
export const isPaused = signal(false);
/**
 * True if this browser tab should refresh its data automatically. While it is false, the tab sends no requests on its
 * own.
 */
export const isWatching = computed(() => isVisible.value && !isPaused.value && !needsToken.value);
export const isStreaming = signal(false);
export const nowMs = signal(Date.now());

const listeners = new Set<(topics: readonly Topic[]) => void>();

/** Subscribes to change notifications and returns a function that unsubscribes. */
export function onChanges(listener: (topics: readonly Topic[]) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * Connects this tab to the event stream that all tabs share. Without SharedWorker support, the tab opens its own stream
 * while it is visible.
 */
export function followChanges(): void {
  document.addEventListener('visibilitychange', () => (isVisible.value = !document.hidden));
  setInterval(() => isWatching.peek() && (nowMs.value = Date.now()), TICK_MS);
  try {
    const worker = new SharedWorker(document.querySelector<HTMLMetaElement>('meta[name=synod-stream]')?.content ?? '');
    worker.addEventListener('error', listenAlone, { once: true });
    listen(worker.port);
  } catch {
    listenAlone();
  }
}

function listenAlone(): void {
  const { port1, port2 } = new MessageChannel();
  new StreamHub().connect(port1);
  listen(port2);
}

function listen(port: MessagePort): void {
  port.onmessage = ({ data: { isOpen, topics } }: MessageEvent<StreamUpdate>) => {
    isStreaming.value = isOpen;
    if (!isOpen) void findCoordinator();
    for (const listener of listeners) listener(topics);
  };
  const renewSubscription = () => port.postMessage(isWatching.value ? current.value + withBase('') : '');
  effect(renewSubscription);
  setInterval(renewSubscription, RENEW_EVERY_MS);
}
