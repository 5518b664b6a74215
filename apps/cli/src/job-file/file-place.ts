import type { YamlDocument, YamlPath } from '@synod/config';

/** Where something stands in a file, as errors tell it: `jobs.yaml:7: job 2: exec: env: PORT`. */
export class FilePlace {
  constructor(
    private readonly file: string,
    private readonly document: YamlDocument,
    private readonly path: YamlPath = [],
    private readonly names: readonly string[] = [],
  ) {}

  /** The value of a key, or of a place in a list; `name` is what people call it, nothing when the place around it says enough. */
  at(key: string | number, name = String(key)): FilePlace {
    const inner = new FilePlace(this.file, this.document, [...this.path, key], this.names);
    return name === '' ? inner : inner.called(name);
  }

  /** Of a field as the cluster names it: `exec.args[2]`, called so. */
  field(field: string): FilePlace {
    const keys = field.split(/[.[\]]+/).filter((part) => part !== '');
    const place = keys.reduce<FilePlace>((at, key) => at.at(/^\d+$/.test(key) ? Number(key) : key, ''), this);
    return field === '' ? place : place.called(field);
  }

  /** The same place with one more name. */
  called(name: string): FilePlace {
    return new FilePlace(this.file, this.document, this.path, [...this.names, name]);
  }

  /** Its line is looked up when it is told, which few are. */
  toString(): string {
    return [`${this.file}:${this.document.lineAt(this.path)}`, ...this.names].join(': ');
  }
}
