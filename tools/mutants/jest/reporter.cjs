// Writes the test results to the file that SYNOD_MUTANT_RESULTS names. Jest's own --json writes nothing after --bail.
const { writeFileSync } = require('node:fs');

module.exports = class ResultsReporter {
  onRunComplete(_contexts, { testResults: specFiles }) {
    const results = specFiles.map(({ testFilePath, failureMessage, testResults }) => ({
      path: testFilePath,
      failureMessage,
      tests: testResults.map(({ fullName, status, failureMessages }) => ({ fullName, status, failureMessages })),
    }));
    writeFileSync(process.env.SYNOD_MUTANT_RESULTS, JSON.stringify(results));
  }
};
