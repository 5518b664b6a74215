import type { StreamName } from '@synod/contracts';
import { LOG_END_BYTES, ENUM_NAMES } from '@synod/wire';
import type { WireGetJobLogsResponseInput } from '@synod/wire';
import type { JobLogs, JobLogsRequest } from './job-logs.js';
import { logIncomplete } from './recorded-output.js';
import type { Piece, StreamSource } from './stream-lines.js';

export interface AttemptStream extends StreamSource {
  /** True if the full output is gone, and only the last part, which is stored in the job's record, is available. */
  readonly isTailOnly: boolean;
}

/**
 * Joins consecutive chunks of one output stream. If bytes are missing between two chunks, only what follows the missing
 * bytes is kept.
 */
class ChunkBuffer {
  end = 0;
  isTailOnly = false;
  private pieces: Piece[] = [];

  constructor(private readonly keptBytes = Infinity) {}

  add({ position: at, data: bytes, times = [], truncated }: WireGetJobLogsResponseInput): void {
    const position = Number(at ?? 0);
    const data = Buffer.from((bytes ?? []) as Uint8Array);
    // Ignore an empty chunk, which only signals that the last bytes of the stream were lost. Otherwise the check below
    // would see a gap, and discard the output collected so far.
    if (data.length === 0) return;
    if (position !== this.end) this.pieces = [];
    this.isTailOnly ||= position === 0 && truncated === true;
    this.pieces.push({
      position,
      data,
      times: times.map((time) => ({ position: Number(time.position), timeMs: Number(time.timeMs) })),
    });
    this.end = position + data.length;
    while ((this.pieces[1]?.position ?? Infinity) <= this.end - this.keptBytes) this.pieces.shift();
  }

  /** Returns the buffered bytes up to the offset `to`. */
  piece(to = this.end): Piece {
    const { pieces } = this;
    const position = pieces[0]?.position ?? 0;
    const data = Buffer.concat(pieces.map((it) => it.data)).subarray(0, Math.max(0, to - position));
    return { position, data, times: pieces.flatMap((it) => it.times) };
  }
}

/**
 * Opens an attempt's stdout and stderr for reading, up to their current sizes. One request fetches both sizes and the
 * last part of each stream. Most callers want only the last lines, and so need no further request.
 */
export async function openStreams(
  logs: Pick<JobLogs, 'read'>,
  jobId: string,
  attempt: number,
  signal: AbortSignal,
): Promise<Record<StreamName, AttemptStream>> {
  const chunks = (positions: Pick<JobLogsRequest, 'stdoutPosition' | 'stderrPosition' | 'endsOnly'>) =>
    logs.read({ jobId, attempt, follow: false, whole: false, lossless: false, relayed: false, ...positions }, signal);
  const ends = { stdout: new ChunkBuffer(LOG_END_BYTES), stderr: new ChunkBuffer(LOG_END_BYTES) };
  for await (const chunk of chunks({ stdoutPosition: 0, stderrPosition: 0, endsOnly: true }))
    ends[streamOf(chunk)].add(chunk);

  const open = (stream: StreamName): AttemptStream => {
    const { end: size, isTailOnly } = ends[stream];
    const last = ends[stream].piece();
    const read = async (from: number, to: number): Promise<Piece> => {
      if (from >= last.position) return last;
      const positions = { stdout: ends.stdout.end, stderr: ends.stderr.end, [stream]: from };
      const buffer = new ChunkBuffer();
      for await (const chunk of chunks({ stdoutPosition: positions.stdout, stderrPosition: positions.stderr })) {
        if (streamOf(chunk) === stream) buffer.add(chunk);
        if (buffer.end >= to) return buffer.piece(to);
      }
      throw logIncomplete(jobId);
    };
    return { size, isTailOnly, read };
  };
  return { stdout: open('stdout'), stderr: open('stderr') };
}

function streamOf({ stream }: WireGetJobLogsResponseInput): StreamName {
  return stream === ENUM_NAMES.LogStream.stderr ? 'stderr' : 'stdout';
}
