CREATE TABLE outbox (
  -- The idempotency key. A sequence would repeat its numbers in another database, or after a restore.
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  -- Not jsonb, which reorders a payload's keys and refuses some strings.
  job json NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  -- Null if the row is too old to be submitted safely.
  next_try_at timestamptz DEFAULT now(),
  last_error text NOT NULL DEFAULT ''
);

CREATE INDEX ON outbox (next_try_at);
