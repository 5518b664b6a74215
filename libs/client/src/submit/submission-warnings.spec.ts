import { warnOfSubmission } from './submission-warnings.js';

const handlerConflict = { uniqueKey: 'user:42', handler: 'charge', pendingHandler: 'mail', replaced: false };

let emitWarning: jest.SpyInstance;

beforeEach(() => {
  emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
});

afterEach(() => emitWarning.mockRestore());

it('a single job that an older cluster has dropped for a job of another handler is refused', async () => {
  const result = Promise.resolve({ handlerConflict }).then(warnOfSubmission);
  await expect(result).rejects.toMatchObject({ facts: { reason: 'HANDLER_CONFLICT' } });
});

it('a batch in which an older cluster has dropped such a job gets a warning, because its other jobs exist', () => {
  warnOfSubmission({ handlerConflict, jobIds: ['j1', 'j2'] });
  expect(emitWarning).toHaveBeenCalledWith(expect.stringContaining('"user:42"'), expect.anything());
});

it('a job that has replaced a job of another handler is accepted with a warning', () => {
  warnOfSubmission({ handlerConflict: { ...handlerConflict, replaced: true } });
  expect(emitWarning).toHaveBeenCalledWith(expect.stringContaining('handler mail will not run'), expect.anything());
});
