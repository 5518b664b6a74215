import { loadWire } from '@synod/wire';
import { scanMessage } from './stream-submissions.js';

const specs = Array.from({ length: 3_000 }, () => ({ exec: { command: 'true' } }));
const encode = (...requestIds: string[]) =>
  loadWire().messages.SubmitStreamRequest.serialize({
    submissions: requestIds.map((requestId) => ({ requestId, specs })),
    timeoutMs: 1_000,
  });
const limits = { maxDecodedBytes: 2 ** 20, maxListItems: 100_000 };

const submissionsIn = async (message: Uint8Array, scanLimits?: typeof limits) => {
  const { room, requests } = scanMessage(message, new AbortController().signal, scanLimits);
  (await room)?.();
  return requests();
};

afterEach(() => jest.restoreAllMocks());

describe('a message on a stream of submissions', () => {
  it('is decoded if it fits', async () => {
    expect(await submissionsIn(encode('7'))).toMatchObject([{ requestId: '7', specs: { length: 3_000 } }]);
  });

  it('gives its submissions a deadline from its timeout', async () => {
    jest.spyOn(Date, 'now').mockReturnValue(5_000);
    expect(await submissionsIn(encode('7'))).toMatchObject([{ deadlineMs: 6_000 }]);
  });

  it('has each of its submissions refused if it is too large to decode', async () => {
    const refusal = { message: expect.stringContaining('send it in parts') as unknown };
    expect(await submissionsIn(encode('7', '300'), limits)).toMatchObject([
      { requestId: '7', specs: [], refusal },
      { requestId: '300', specs: [], refusal },
    ]);
  });

  it('ends the stream if it is malformed', async () => {
    await expect(submissionsIn(encode('7').subarray(0, -1))).rejects.toThrow('is not valid protobuf');
  });
});
