import { bytes, count } from './figures.mjs';

const SOURCE = 'sdks/python/src/synod';
const CORE = `${SOURCE}/worker/core`;

export const PYTHON = [
  {
    title: 'Python',
    rows: [
      [
        'Concurrent requests of an `AsyncClient`. Further requests wait.',
        count(`${SOURCE}/client/_async_io.py`, '_MAX_CALLS'),
        ' calls and ',
        count(`${SOURCE}/client/_async_io.py`, '_MAX_LONG_POLLS'),
        ' waits for jobs',
      ],
      [
        'Concurrent large requests of a client. Further ones wait.',
        count(`${SOURCE}/client/_request.py`, 'MAX_LARGE_CALLS'),
        ' of at least ',
        bytes(`${SOURCE}/client/_request.py`, 'LARGE_BODY_BYTES'),
      ],
      [
        'Output of a worker that has not been read. Further lines are dropped and counted.',
        bytes(`${CORE}/output/own_output.py`, '_MAX_UNWRITTEN_BYTES'),
      ],
      [
        'Line in a worker’s output. A longer line is split.',
        bytes(`${CORE}/output/output_relay.py`, '_MAX_LINE_BYTES'),
      ],
      [
        'Characters of an exception’s message in a log. A longer message is shortened.',
        count(`${CORE}/child/errors.py`, '_MAX_LOGGED_CHARACTERS'),
      ],
      [
        'Events that wait for listeners. Further events are dropped with a warning.',
        bytes(`${CORE}/events.py`, '_MAX_PENDING_BYTES'),
        ', and ',
        bytes(`${CORE}/events.py`, '_MAX_PENDING_STORED_BYTES'),
        ' of stored values',
      ],
      [
        'Processes that crash while handling one event, before the event is dropped',
        count(`${CORE}/events.py`, '_MAX_CRASHES'),
      ],
      [
        'Replacement processes that fail to load in a row, before the worker stops',
        count(`${CORE}/pool.py`, '_MAX_FAILED_LOADS'),
      ],
      ['Stored values in a worker’s cache', bytes(`${CORE}/values/value_cache.py`, '_MAX_BYTES')],
      [
        'Directories that a worker watches for changed code. It warns if there are more.',
        count(`${CORE}/source_watcher.py`, '_MAX_DIRECTORIES'),
      ],
      [
        'Members of a Celery group after which a batch is sent',
        count(`${SOURCE}/celery/_batches.py`, '_MAX_JOBS'),
        ', or ',
        bytes(`${SOURCE}/celery/_batches.py`, '_MAX_PAYLOAD_BYTES'),
      ],
      [
        'Tasks that `celery synod-move` moves in one batch',
        count(`${SOURCE}/celery/_move/batches.py`, 'MAX_TASKS'),
        ', or ',
        bytes(`${SOURCE}/celery/_move/batches.py`, 'MAX_BYTES'),
      ],
      [
        'Scheduled tasks of a queue, or revoked ids, that `celery inspect` lists',
        count(`${SOURCE}/celery/_inspection.py`, 'MAX_LISTED'),
      ],
      [
        'Tries of a Celery task in one job. The next try is a new job.',
        count(`${SOURCE}/celery/_tries.py`, 'MAX_TRIES_PER_JOB'),
      ],
      [
        'Retries of a Celery task that go before the tasks that wait in its queue',
        count(`${SOURCE}/celery/_tries.py`, 'RETRIES_THAT_KEEP_THEIR_PLACE'),
      ],
    ],
  },
];
