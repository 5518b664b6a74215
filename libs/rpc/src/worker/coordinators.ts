/**
 * The coordinators' addresses, merged from all sources: the options, and discovery, whose list changes over time. An
 * empty list from a source (for example while Consul is unreachable) is ignored, so its last addresses stay in use.
 */
export class CoordinatorAddresses {
  readonly #sources = new Map<string, readonly string[]>();
  readonly #listeners = new Set<() => void>();
  #addresses: readonly string[] = [];

  get all(): readonly string[] {
    return this.#addresses;
  }

  set(source: string, addresses: readonly string[]): void {
    if (addresses.length === 0) return;
    this.#sources.set(source, addresses);
    const merged = [...new Set([...this.#sources.values()].flat())];
    if (merged.join() === this.#addresses.join()) return;
    this.#addresses = merged;
    for (const listener of this.#listeners) listener();
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The address after this one, wrapping around. Undefined if no addresses are known. */
  after(address: string | undefined): string | undefined {
    const at = address === undefined ? -1 : this.#addresses.indexOf(address);
    return this.#addresses[(at + 1) % this.#addresses.length];
  }

  /** The address that a worker tries first. Hashing the worker's id spreads workers over the coordinators. */
  first(workerId: string): string | undefined {
    let hash = 0;
    for (const char of workerId) hash = (Math.imul(hash, 31) + (char.codePointAt(0) ?? 0)) >>> 0;
    return this.#addresses[hash % this.#addresses.length];
  }
}
