/**
 * `JSON.stringify` for plain values that are much like the one before, as the jobs of a batch are: only what differs is written anew. The values
 * must never change.
 */
export class RepeatingJson {
  private value: unknown = null;
  private text = 'null';
  /** By the place of each field or item in the value before. */
  private readonly parts: { readonly name: string; readonly label: string; readonly json: RepeatingJson }[] = [];

  write(value: unknown): string {
    if (value === this.value) return this.text;
    this.value = value;
    if (typeof value !== 'object' || value === null) this.text = JSON.stringify(value ?? null);
    else if (Array.isArray(value)) this.text = this.writeItems(value);
    else this.text = this.writeFields(value as Record<string, unknown>);
    return this.text;
  }

  private writeItems(items: readonly unknown[]): string {
    return `[${items.map((item, place) => this.part(place, '').json.write(item)).join()}]`;
  }

  private writeFields(fields: Readonly<Record<string, unknown>>): string {
    let text = '{';
    let place = 0;
    for (const name in fields) {
      const value = fields[name];
      if (value === undefined) continue;
      const { label, json } = this.part(place++, name);
      text += label + json.write(value);
    }
    return `${text}}`;
  }

  private part(place: number, name: string) {
    const known = this.parts[place];
    if (known?.name === name) return known;
    const label = `${place === 0 ? '' : ','}${JSON.stringify(name)}:`;
    return (this.parts[place] = { name, label, json: new RepeatingJson() });
  }
}
