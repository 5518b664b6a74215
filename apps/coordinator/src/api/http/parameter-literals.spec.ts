import { quoteParameterValues } from './parameter-literals.js';

it.each([
  ['{"params": {"id": 1234567890123456789, "a": "1"}}', '{"params": {"id": "1234567890123456789", "a": "1"}}'],
  [
    '{"paramValues": {"rate": 1.10, "dry": false}, "priority": 1}',
    '{"paramValues": {"rate": "1.10", "dry": "false"}, "priority": 1}',
  ],
  ['{"jobs": [{}, {"paramValues": {"n": -1e3}}]}', '{"jobs": [{}, {"paramValues": {"n": "-1e3"}}]}'],
  [
    '{"spec": {"params": [{"default": 1, "enum": [1, 2]}]}}',
    '{"spec": {"params": [{"default": "1", "enum": ["1", "2"]}]}}',
  ],
])('the values in %s become the text that was sent', (sent, quoted) => {
  expect(quoteParameterValues(sent)).toBe(quoted);
});

it.each([
  '{"handler": {"json": {"params": {"id": 1}}}}',
  '{"params": {"a": "{\\"b\\": [1", "b": null}, "paused": true}',
  '{"spec": {"params": [], "jitterMs": 5}}',
])('%s stays as it is', (sent) => {
  expect(quoteParameterValues(sent)).toBe(sent);
});
