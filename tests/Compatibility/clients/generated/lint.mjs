// Lints the OpenAPI documents with Redocly's recommended rules. Prints the errors and the examples that do not match their schema.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const [rest, , , connect, sql] = process.argv.slice(2);
const redocly = fileURLToPath(new URL('node_modules/@redocly/cli/bin/cli.js', import.meta.url));
const env = { ...process.env, REDOCLY_TELEMETRY: 'off', REDOCLY_SUPPRESS_UPDATE_NOTICE: 'true' };

// The documents of the single APIs are subsets of v1. One of them checks that a subset is complete.
const servers = { v1: rest, 'v1-3.0': rest, 'rest-v2': rest, topics: rest, connect, sql };
const problems = Object.entries(servers).flatMap(([name, server]) => {
  const { stdout, stderr } = spawnSync(
    process.execPath, [redocly, 'lint', `${server}/openapi/${name}.json`, '--format=json', '--max-problems=10000'], { env, encoding: 'utf8' });
  if (!stdout)
    throw new Error(stderr);
  return JSON.parse(stdout).problems
    .filter(problem => problem.severity === 'error' || problem.ruleId.includes('examples'))
    .map(problem => `${name} ${problem.location[0].pointer}: ${problem.message}`);
});
console.log(JSON.stringify(problems));
