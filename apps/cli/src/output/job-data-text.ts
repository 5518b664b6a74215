import { isUtf8 } from 'node:buffer';
import type { Job, ProgressMark } from '@synod/client';
import { writeJson } from '@synod/client/requests';
import { counted } from '../text/counted.js';
import { outputsText, storedText } from '../values/value-text.js';
import { localTime } from './times.js';

const MAX_CHARACTERS = 2_000;
const MAX_LINES = 20;

/** Returns the lines of `job show` for a job's payload, progress, published value, result and outputs. A value may span several lines. */
export function dataLines(job: Job, progress: ProgressMark | undefined): [string, string][] {
  const { jobId, spec, attempts, signal } = job;
  const { payload, payloadRef } = spec.handler ?? {};
  const { result, resultRef, resultMasked, progressValue } = attempts.at(-1) ?? {};
  const download = `synod job download ${jobId}`;
  const lines: [string, string][] = [
    ['payload', payloadRef ? storedText(payloadRef, `${download} --payload`) : bytesText(payload)],
    ['progress', progress === undefined ? '' : progressText(progress)],
    ['reported', bytesText(Buffer.from(progressValue ?? valueText(progress?.value)))],
    ['published', publishedText(job)],
    [
      'result',
      resultRef
        ? storedText(resultRef, `${download} --result`)
        : bytesText(signal === undefined ? result : Buffer.from(signal.data)),
    ],
    ['masked', resultMasked ? "a secret was masked in the result, so programs can't use it" : ''],
    ['outputs', outputsText(job)],
  ];
  return lines.filter(([, value]) => value !== '');
}

function publishedText({ journal }: Job): string {
  if (journal?.published === undefined) return '';
  const { value, atMs } = journal.published;
  const text = journal.hidden ? 'hidden, because the payload is secret' : bytesText(Buffer.from(value));
  return `${text} (${localTime(atMs)})`;
}

function progressText({ fraction, text }: ProgressMark): string {
  return `${Math.round(fraction * 1_000) / 10}% ${text}`.trimEnd();
}

/** Formats bytes as text. Long text is cut, and binary data is only counted. */
function bytesText(bytes: Uint8Array = new Uint8Array()): string {
  const size = counted(bytes.length, 'byte', 'bytes');
  if (!isUtf8(bytes)) return `(${size} of binary data; see --output json)`;
  const text = Buffer.from(bytes).toString().trimEnd();
  const lines = text.slice(0, MAX_CHARACTERS).split('\n').slice(0, MAX_LINES);
  const isCut = lines.join('\n').length < text.length;
  return lines.join('\n') + (isCut ? `… (${size} in all; see --output json)` : '');
}

function valueText(value: unknown): string {
  return value === undefined ? '' : writeJson(value, 'value').text;
}
