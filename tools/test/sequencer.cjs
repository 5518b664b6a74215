// Starts the longest spec files first, so that a run doesn't end with one of them running alone. Jest does this itself
// once it has timed them, but in a fresh clone it goes by file size, and some of the longest files are the smallest.
const { existsSync } = require('node:fs');
const { join } = require('node:path');
const Sequencer = require('@jest/test-sequencer').default;

/** The spec files that take more than about a minute. */
const LONGEST = [
  'tools/simulator/src/scheduler/all-features/all-features.full.spec.ts',
  'tools/simulator/src/scheduler/writes/writes.full.spec.ts',
  'tools/simulator/src/fuzzer/release.full.spec.ts',
  'libs/jobs/src/record-declarations/declarations.full.spec.ts',
  'tools/simulator/src/scheduler/durable/durable-steps.full.spec.ts',
  'tools/simulator/src/scheduler/prefetch/prefetch.full.spec.ts',
  'tools/simulator/src/scheduler/turns/turns.full.spec.ts',
  'tools/simulator/src/scheduler/workflows/workflows.full.spec.ts',
  'tools/simulator/src/scheduler/scheduler.full.spec.ts',
  'libs/conformance/src/external-node-stores.full.spec.ts',
  'tools/e2e/src/worker-conformance/python.spec.ts',
  'tools/e2e/src/durable-steps/durable-steps.spec.ts',
  'tools/e2e/src/durable-steps/messages.spec.ts',
  'tools/e2e/src/pods/pods.spec.ts',
  'tools/e2e/src/pods/pods.release.spec.ts',
  'tools/e2e/src/pods/guide.release.spec.ts',
  'tools/e2e/src/manual/python.spec.ts',
  'tools/e2e/src/manual/airflow.release.spec.ts',
  'tools/e2e/src/jobs/counts.release.spec.ts',
  'tools/e2e/src/cli/terminal-text.release.spec.ts',
  'tools/e2e/src/workflows/nested-workflows.release.spec.ts',
  'tools/e2e/src/manual/packages.spec.ts',
  'tools/e2e/src/manual/guides.release.spec.ts',
  'tools/e2e/src/integrations/bullmq.spec.ts',
  'tools/e2e/src/integrations/bullmq.release.spec.ts',
  'tools/e2e/src/packaging/release-files.release.spec.ts',
  'tools/e2e/src/manual/site.release.spec.ts',
  'tools/e2e/src/durable-steps/durable-steps.release.spec.ts',
  'tools/e2e/src/worker-conformance/any-worker.spec.ts',
  'tools/e2e/src/containers/docker-stops.release.spec.ts',
  'tools/e2e/src/cross-language/generated-clients.release.spec.ts',
  'tools/e2e/src/sso/keycloak.release.spec.ts',
  'tools/e2e/src/values/downloads.release.spec.ts',
  'tools/e2e/src/workers/worker-loss.spec.ts',
  'tools/e2e/src/upgrades/from-level-18.spec.ts',
  'tools/e2e/src/upgrades/pods-from-level-18.release.spec.ts',
  'tools/e2e/src/upgrades/stored/opening.spec.ts',
  'tools/e2e/src/upgrades/stored/conversions.spec.ts',
  'tools/e2e/src/upgrades/stored/conversions.release.spec.ts',
  'tools/e2e/src/upgrades/stored/backups.spec.ts',
  'tools/e2e/src/recovery/each-file-removed.release.spec.ts',
  'tools/e2e/src/recovery/removed-files.release.spec.ts',
].map((name) => join(__dirname, '../..', name));

const missing = LONGEST.find((path) => !existsSync(path));
if (missing !== undefined) throw new Error(`${missing} doesn't exist: correct the list in ${__filename}`);

module.exports = class extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests);
    const isLong = ({ path }) => LONGEST.includes(path);
    return [...sorted.filter(isLong), ...sorted.filter((test) => !isLong(test))];
  }
};
