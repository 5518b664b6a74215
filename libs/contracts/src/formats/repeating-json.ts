/** The default value of each field, by name. A field that holds an object has a nested map of defaults. */
export interface UsualValues {
  readonly [name: string]: string | number | boolean | UsualValues;
}

/**
 * A faster `JSON.stringify` for a series of similar values, such as the jobs of a batch. It reuses the JSON text of
 * every field that is identical (`===`) to that field in the previous value, so values must never be mutated. A field
 * is omitted if it equals its default in the constructor's `usual` argument.
 */
export class RepeatingJson {
  private value: unknown = null;
  private text = 'null';
  /** A cached serializer for each field or item of the previous value, by position. */
  private readonly members: Member[] = [];

  constructor(private readonly usual: UsualValues = {}) {}

  write(value: unknown): string {
    if (value === this.value) return this.text;
    this.value = value;
    if (typeof value !== 'object' || value === null) this.text = JSON.stringify(value ?? null);
    else if (Array.isArray(value)) this.text = this.writeItems(value);
    else this.text = this.writeFields(value as Record<string, unknown>);
    return this.text;
  }

  private writeItems(items: readonly unknown[]): string {
    return `[${items.map((item, position) => this.memberAt(position, '').json.write(item)).join()}]`;
  }

  private writeFields(fields: Readonly<Record<string, unknown>>): string {
    let text = '';
    let position = 0;
    for (const name in fields) {
      const value = fields[name];
      if (value === undefined) continue;
      const { label, laterLabel, usual, json } = this.memberAt(position++, name);
      if (value !== usual) text += (text === '' ? label : laterLabel) + json.write(value);
    }
    return `{${text}}`;
  }

  private memberAt(position: number, name: string): Member {
    const known = this.members[position];
    if (known?.name === name) return known;
    const label = `${JSON.stringify(name)}:`;
    const usual = Object.hasOwn(this.usual, name) ? this.usual[name] : undefined;
    const json = new RepeatingJson(typeof usual === 'object' ? usual : {});
    return (this.members[position] = { name, label, laterLabel: `,${label}`, usual, json });
  }
}

interface Member {
  readonly name: string;
  readonly label: string;
  readonly laterLabel: string;
  readonly usual: UsualValues[string] | undefined;
  readonly json: RepeatingJson;
}
