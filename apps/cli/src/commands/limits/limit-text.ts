import type { Limit } from '@synod/client';
import { listCell, wrappedList } from '../../output/list-text.js';
import type { Column } from '../../output/table.js';
import {
  fieldsText,
  limitParts,
  runningText,
  stateOf,
  stateWithReason,
  tokenLines,
  type Field,
  VALUE_COLUMN,
} from '../queues/queue-text.js';

export const LIMIT_COLUMNS: readonly Column<Limit>[] = [
  { title: 'limit', value: ({ name }) => name, shrinks: true },
  { title: 'state', value: stateOf },
  { title: 'queues', value: ({ settings }) => listCell(settings.queues), shrinks: true, dispensable: 2 },
  { title: 'ready', value: ({ ready }) => String(ready), align: 'right' },
  { title: 'running', value: runningText, align: 'right' },
  { title: 'limits', value: limitsText, shrinks: true, dispensable: 1 },
];

export function limitText(limit: Limit): string {
  const { name, configuredKeys, set } = limit;
  const configured = configuredKeys === 0 ? '' : `${configuredKeys} with own limits or a pause; `;
  const fields: Field[] = [
    ['limit', name],
    ['state', stateWithReason(limit)],
    ['queues', wrappedList(limit.settings.queues, VALUE_COLUMN)],
    ['running', runningText(limit)],
    ['ready', String(limit.ready)],
    ['limits', limitsText(limit)],
    ['keys', `${configured}see synod limit keys ${name}`],
    ...tokenLines(limit),
    ['revision', String(limit.revision)],
  ];
  if (set !== undefined) fields.push(['set', set]);
  return fieldsText(fields);
}

function limitsText({ settings }: Limit): string {
  return limitParts(settings).join('; ') || '-';
}
