// Stands in for a browser: a long-lived subprocess that answers one line of JSON with another, until its stdin closes.
const { createInterface } = require('node:readline');

createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, text } = JSON.parse(line);
  const quantity = Number(text);
  const answer = Number.isInteger(quantity) ? { id, quantity } : { id, error: `${text} is not a number` };
  process.stdout.write(`${JSON.stringify(answer)}\n`);
});
