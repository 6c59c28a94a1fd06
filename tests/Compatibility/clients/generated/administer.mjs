// Generates a client from the v3 document, compiles admin.ts against it in strict TypeScript, and runs it.
import { execSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const [rest, login] = process.argv.slice(2);
const here = dirname(fileURLToPath(import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'generated-admin-'));
const env = { ...process.env, PATH: `${join(here, 'node_modules/.bin')}:${process.env.PATH}` };
const run = command => execSync(command, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });

try {
  symlinkSync(join(here, 'node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  const headers = { authorization: `Basic ${btoa(login)}`, connection: 'close' };
  writeFileSync(join(folder, 'v3.json'), await (await fetch(`${rest}/openapi/rest-v3.json`, { headers })).text());
  copyFileSync(join(here, 'admin.ts'), join(folder, 'admin.ts'));
  run('openapi-typescript v3.json -o typed.ts');
  run('tsc --strict --skipLibCheck --target es2022 --module es2022 --moduleResolution bundler admin.ts');
  const { administer } = await import(join(folder, 'admin.js'));
  console.log(await administer(rest, login));
} catch (error) {
  console.error(`${error.stdout ?? ''}${error.stderr ?? ''}${error.stack}`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
