import { itemLabel } from './item-labels.js';

function labelsOf(values: readonly unknown[]): string[] {
  const items = values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
  return items.map((item) => itemLabel(items, item));
}

const anExport = (fields: object) => ({ bucket: 's3://exports/monthly/2026', ...fields, format: 'parquet', level: 9 });

describe('the label of an item', () => {
  it('an object is labelled by the field that tells it apart', () => {
    const items = ['acme', 'globex'].map((id) => anExport({ customer: { id, plan: 'pro' } }));
    expect(labelsOf(items)).toEqual(['customer.id=acme', 'customer.id=globex']);
  });

  it('a name is preferred to other fields that differ too', () => {
    const items = [
      { size: 1, id: 7, name: 'Ada' },
      { size: 2, id: 8, name: 'Bob' },
    ];
    expect(labelsOf(items)).toEqual(['name=Ada', 'name=Bob']);
  });

  it('several fields are shown if no single one is enough, also among very many items', () => {
    const items = Array.from({ length: 3_000 }, (_, at) => anExport({ shop: Math.floor(at / 300), day: at % 300 }));
    const labels = labelsOf(items);
    expect([labels[301], new Set(labels).size]).toEqual(['shop=1 day=1', 3_000]);
  });

  it('every item of a matrix with five dimensions gets its own label', () => {
    const items = Array.from({ length: 32 }, (_, at) => {
      const [os, arch, libc, tls, debug] = at.toString(2).padStart(5, '0');
      return { os, arch, libc, tls, debug };
    });
    const labels = labelsOf(items);
    expect([labels[1], new Set(labels).size]).toEqual(['os=0 arch=0 libc=0 tls=0 debug=1', 32]);
  });

  it('a long label loses the names of its fields before any of their values', () => {
    const items = ['acme', 'umbrella-corporation-international'].flatMap((customerName) =>
      ['orders', 'invoices'].map((tableName) => ({ customerName, tableName })),
    );
    expect(labelsOf(items).slice(1, 3)).toEqual([
      'customerName=acme tableName=invoices',
      'umbrella-corporation-international orders',
    ]);
  });

  it('a 64-bit id keeps its digits', () => {
    const items = ['{"id":9007199254740993,"note":"1 \\" 2"}', '{"id":9007199254740992,"note":"1 \\" 2"}'];
    expect(labelsOf(items)).toEqual(['id=9007199254740993', 'id=9007199254740992']);
  });

  it('long texts and long values keep the place where they differ', () => {
    const urls = ['acme', 'globex'].map((name) => `https://${'a'.repeat(60)}/${name}/${'z'.repeat(60)}`);
    for (const labels of [labelsOf(urls), labelsOf(urls.map((url) => ({ url })))]) {
      expect(labels).toEqual([expect.stringContaining('/acme/'), expect.stringContaining('/globex/')]);
      expect(labels.map(({ length }) => length)).toEqual([60, 60]);
    }
  });

  it('lists are labelled by their values, and items without a differing field keep their text', () => {
    expect(labelsOf(['["eu", 1]', '["us", 1]', '{broken', '{}', 'plain'])).toEqual([
      'eu',
      'us',
      '{broken',
      '{}',
      'plain',
    ]);
    expect(labelsOf([{ only: true }])).toEqual(['{"only":true}']);
  });

  it('escapes give neither a line break nor half of a character', () => {
    expect(labelsOf(['{"a":"x\\ny"}', '{"a":"\\u4e2d\\ud800"}'])).toEqual(['a=x y', 'a=中 ']);
  });
});
