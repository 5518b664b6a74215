import stringWidth from 'string-width';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { descriptionColumns, descriptionLines } from './description-text.js';
import { renderTable } from './table.js';

function tableOf(descriptions: readonly (string | undefined)[]): string[] {
  const columns = [...descriptionColumns(descriptions, (text) => text), { title: 'end', value: () => 'END' }];
  return renderTable(columns, descriptions, new FakeIo({}).stdout, (_, text) => text)
    .trimEnd()
    .split('\n');
}

it('a list has no column for descriptions if there are none', () => {
  expect(tableOf([undefined])).toEqual(['END', 'END']);
});

it('wide, long and multi-line descriptions keep a table aligned', () => {
  const lines = tableOf(['每晚汇总 📈', 'two\nlines\n', '销'.repeat(500), undefined]);
  expect(lines.map((line) => stringWidth(line))).toEqual([64, 64, 64, 64, 64]);
  expect(lines[2]).toMatch(/^two lines +END$/);
  expect(lines[3]).toMatch(/销… +END$/);
});

it("a description can't pass for another line of `show`", () => {
  expect(descriptionLines('Sales\nstate: paused\n')).toEqual([['about', 'Sales state: paused']]);
});
