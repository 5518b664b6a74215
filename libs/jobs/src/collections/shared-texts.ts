import { HandleTable } from './handles.js';

interface SharedText {
  readonly handle: number;
  readonly text: string;
  users: number;
}

/** Gives texts handles, so that many rows of a column can share a few texts. A text is dropped with its last user. */
export class SharedTexts {
  private readonly byHandle = new HandleTable<SharedText>();
  private readonly byText = new Map<string, SharedText>();

  texts(): readonly string[] {
    return [...this.byText.keys()];
  }

  get(handle: number): string {
    return this.byHandle.get(handle).text;
  }

  /** Adds a user of the text, and returns the text's handle. */
  acquire(text: string): number {
    const shared = this.byText.get(text) ?? this.byHandle.add((handle) => ({ handle, text, users: 0 }));
    this.byText.set(text, shared);
    shared.users += 1;
    return shared.handle;
  }

  release(handle: number): void {
    const shared = this.byHandle.get(handle);
    shared.users -= 1;
    if (shared.users > 0) return;
    this.byText.delete(shared.text);
    this.byHandle.delete(handle);
  }
}
