/**
 * What every commit must satisfy, because the scan at the next start relies on it. A commit is checked before it is
 * written, so a programming error stops the process while the log is still intact. Bytes that are read from the disk
 * are never asserted: a disk may return anything, and the scan reports that as damage.
 */
import { assert } from '@synod/base';
import { isLowerBallot } from '../log-store.js';
import { isSamePlace, nextPlace } from './commit-format.js';
import type { Commit, Summary } from './commit-format.js';
import { BLOCK_BYTES } from './sectors.js';

/** Asserts that `commit` may be written after `previous`, which is undefined for a log's first commit. */
export function assertValidCommit(commit: Commit, previous: Commit | undefined): void {
  assertLayout(commit);
  assertSlots(commit.summary);
  if (previous === undefined) return;
  assertChained(commit.summary, previous);
  assertMonotonic(commit.summary, previous.summary);
}

function assertLayout({ summary, endOffset }: Commit): void {
  const { at } = summary;
  assert(at.offset % BLOCK_BYTES === 0 && endOffset % BLOCK_BYTES === 0, 'two commits never share a block');
  assert(at.offset <= summary.segmentBytes, 'a commit leaves no gap in its segment');
  assert(summary.firstSegment <= at.segment, 'a commit keeps its own segment');
  assert(at.offset > 0 || summary.identities !== undefined, 'each segment starts with the identities');
}

function assertSlots({ entries, trimmed, last }: Summary): void {
  assert(trimmed <= last, 'trim point <= last slot');
  for (const [slot] of entries) assert(trimmed < slot && slot <= last, 'trim point < written slot <= last slot');
}

function assertChained(summary: Summary, previous: Commit): void {
  assert(summary.logId === previous.summary.logId, 'all commits belong to one log');
  assert(isSamePlace(summary.at, nextPlace(previous)), 'a commit starts where the previous commit points');
  const link = summary.previous;
  assert(link !== undefined && isSamePlace(link.at, previous.summary.at), 'a commit names the previous commit');
  assert(link.slots.length === previous.summary.entries.length, 'a commit repeats the slots of the previous commit');
}

/** The scan takes the whole state from the last commit, so no commit may know less than an earlier one. */
function assertMonotonic(summary: Summary, previous: Summary): void {
  assert(!isLowerBallot(summary.promised, previous.promised), 'I1 promised never falls');
  assert(summary.flushes >= previous.flushes, 'the flush count never falls');
  assert(summary.incarnation >= previous.incarnation, 'the incarnation never falls');
  assert(summary.trimmed >= previous.trimmed, 'the trim point never falls');
  assert(summary.chosen >= previous.chosen, 'the chosen slot never falls');
  assert(summary.last >= previous.last, 'the last slot never falls');
  assert(summary.firstSegment >= previous.firstSegment, 'a deleted segment is never needed again');
}
