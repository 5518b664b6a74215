type PlainJson =
  | string
  | number
  | boolean
  | null
  | readonly PlainJson[]
  | { readonly [key: string]: PlainJson | undefined };

type NotInJson = symbol | ((...parameters: never[]) => unknown);

/**
 * The type of a value after it was written as JSON and read again. For example, a `Date` becomes a string, and a `Set`
 * an array. A `bigint` arrives as a number if a number holds it exactly.
 */
export type AsJson<Value> = unknown extends Value
  ? Value
  : Value extends PlainJson | undefined | void
    ? Value
    : Value extends { toJSON(): infer Json }
      ? AsJson<Json>
      : Value extends bigint
        ? number | bigint
        : Value extends NotInJson
          ? never
          : ObjectAsJson<Value>;

type ObjectAsJson<Value> = Value extends readonly unknown[]
  ? { [Index in keyof Value]: ItemAsJson<Value[Index]> }
  : Value extends ReadonlyMap<infer Key, infer Item>
    ? MapAsJson<Key, Item>
    : Value extends ReadonlySet<infer Item>
      ? ItemAsJson<Item>[]
      : Value extends BigInt64Array | BigUint64Array
        ? (number | bigint)[]
        : Value extends ArrayBufferView | ArrayBufferLike
          ? number[]
          : Value extends RegExp
            ? string
            : { [Key in keyof Value as KeyInJson<Key, Value[Key]>]: AsJson<Required<Value>[Key]> };

type MapAsJson<Key, Item> = [Key] extends [string | number | bigint]
  ? Record<string, AsJson<Item>>
  : Record<string, AsJson<Item>> | [ItemAsJson<Key>, ItemAsJson<Item>][];

type ItemAsJson<Item> = unknown extends Item ? Item : Item extends undefined | void | NotInJson ? null : AsJson<Item>;

type KeyInJson<Key, Field> = Key extends symbol
  ? never
  : unknown extends Field
    ? Key
    : [Field] extends [NotInJson]
      ? never
      : Key;
