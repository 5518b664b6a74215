/** The state before any input. No edge leads to it, so the same number also stands for "no such node". */
export const START = 0;

/**
 * Finds many byte patterns in one pass (Aho-Corasick), in a time that depends only on the length of the input. A state
 * is a node of the patterns' trie: the longest beginning of a pattern with which the input so far ends.
 */
export class PatternSet {
  /** The children of the root by byte. Most input matches nothing, so this lookup decides the speed. */
  readonly #rootChildren = new Uint32Array(256);
  readonly #firstChild: Uint32Array;
  readonly #nextSibling: Uint32Array;
  /** The byte on the edge that leads to each node. */
  readonly #byte: Uint8Array;
  readonly #depth: Uint32Array;
  /** The node at which the search continues after a mismatch: the longest proper suffix that is in the trie. */
  readonly #fallback: Uint32Array;
  readonly #matchLength: Uint32Array;
  #nodeCount = 1;

  constructor(patterns: readonly Buffer[]) {
    const maxNodes = patterns.reduce((sum, { length }) => sum + length, 1);
    this.#firstChild = new Uint32Array(maxNodes);
    this.#nextSibling = new Uint32Array(maxNodes);
    this.#byte = new Uint8Array(maxNodes);
    this.#depth = new Uint32Array(maxNodes);
    this.#fallback = new Uint32Array(maxNodes);
    this.#matchLength = new Uint32Array(maxNodes);
    for (const pattern of patterns) this.#insert(pattern);
    this.#linkFallbacks();
  }

  get isEmpty(): boolean {
    return this.#nodeCount === 1;
  }

  /** Returns the state after one more byte of input. */
  next(state: number, byte: number): number {
    for (let node = state; node !== START; node = this.#fallback[node] ?? START) {
      const child = this.#child(node, byte);
      if (child !== START) return child;
    }
    return this.#rootChildren[byte] ?? START;
  }

  /** The length of the longest pattern with which the input ends in this state, or 0 if it ends with none. */
  matchLength(state: number): number {
    return this.#matchLength[state] ?? 0;
  }

  /** How many bytes at the end of the input may be the beginning of a pattern in this state. */
  pendingLength(state: number): number {
    return this.#depth[state] ?? 0;
  }

  #child(node: number, byte: number): number {
    let child = this.#firstChild[node] ?? START;
    while (child !== START && this.#byte[child] !== byte) child = this.#nextSibling[child] ?? START;
    return child;
  }

  #insert(pattern: Buffer): void {
    let node = START;
    for (const byte of pattern) node = this.#child(node, byte) || this.#addChild(node, byte);
    this.#matchLength[node] = pattern.length;
  }

  #addChild(parent: number, byte: number): number {
    const child = this.#nodeCount++;
    this.#byte[child] = byte;
    this.#depth[child] = this.pendingLength(parent) + 1;
    this.#nextSibling[child] = this.#firstChild[parent] ?? START;
    this.#firstChild[parent] = child;
    if (parent === START) this.#rootChildren[byte] = child;
    return child;
  }

  /** Visits the nodes breadth first, because a node's fallback is derived from those of shallower nodes. */
  #linkFallbacks(): void {
    const queue = new Uint32Array(this.#nodeCount);
    let queued = 1;
    for (let at = 0; at < queued; at += 1) {
      const parent = queue[at] ?? START;
      for (let child = this.#firstChild[parent] ?? START; child !== START; child = this.#nextSibling[child] ?? START) {
        const fallback = parent === START ? START : this.next(this.#fallback[parent] ?? START, this.#byte[child] ?? 0);
        this.#fallback[child] = fallback;
        this.#matchLength[child] ||= this.matchLength(fallback);
        queue[queued++] = child;
      }
    }
  }
}
