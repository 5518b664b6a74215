/** Lets a loop sleep until there is work. A wake-up while the loop is busy ends its next wait at once. */
export class Wakeup {
  #isWoken = false;
  #resume: (() => void) | undefined;

  wake(): void {
    this.#isWoken = true;
    this.#resume?.();
  }

  async wait(timeoutMs: number): Promise<void> {
    if (!this.#isWoken) {
      const timer = setTimeout(() => this.wake(), timeoutMs);
      await new Promise<void>((resolve) => (this.#resume = resolve));
      clearTimeout(timer);
    }
    this.#isWoken = false;
  }
}
