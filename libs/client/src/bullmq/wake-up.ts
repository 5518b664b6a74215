const MAX_TIMER_MS = 2 ** 31 - 1;

/** Lets callers sleep until something happens, or until a timeout. */
export class WakeUp {
  private readonly sleepers = new Set<() => void>();

  notify(): void {
    for (const wake of this.sleepers) wake();
  }

  wait(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.min(timeoutMs, MAX_TIMER_MS));
      this.sleepers.add(wake);
    });
  }
}
