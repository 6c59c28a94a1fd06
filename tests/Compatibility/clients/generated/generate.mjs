// Generates clients from the documents of one cluster, compiles them in strict TypeScript and runs them against another cluster.
import { execSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

const [source, rest, registry, connect, sql] = process.argv.slice(2);
const here = dirname(fileURLToPath(import.meta.url));
const modules = join(here, 'node_modules');
const folder = mkdtempSync(join(tmpdir(), 'generated-clients-'));
// A larger young generation saves garbage collection time.
const env = { ...process.env, NODE_OPTIONS: '--max-semi-space-size=128', PATH: `${join(modules, '.bin')}:${process.env.PATH}` };
const run = command => execSync(command, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
const documented = readFileSync(join(here, '../../../../docs/guides/http.md'), 'utf8').match(/(?<=^npx ).*/gm);
const queueGuide = readFileSync(join(here, '../../../../docs/guides/queues.md'), 'utf8').replaceAll('http://localhost:8082', rest);

try {
  symlinkSync(modules, join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  const names = ['v1', 'topics'];
  // The downloads come first, because the server closes an idle connection while a generator blocks this process.
  for (const name of names)
    writeFileSync(join(folder, `${name}.json`), await (await fetch(`${source}/openapi/${name}.json`)).text());
  const services = { connect, sql };
  for (const [name, url] of Object.entries(services))
    writeFileSync(join(folder, `${name}.json`), await (await fetch(`${url}/openapi/${name}.json`)).text());
  for (const name of names) {
    for (const command of documented)
      run(command.replaceAll('topics', name));
  }
  for (const name of Object.keys(services))
    run(documented[0].replaceAll('topics', name));

  for (const file of ['scenario.ts', 'services.ts'])
    copyFileSync(join(here, file), join(folder, file));
  writeFileSync(join(folder, 'worker.ts'), queueGuide.match(/```typescript\n(.*?)```/s)[1]);
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({
    compilerOptions: {
      strict: true, target: 'es2022', module: 'es2022', moduleResolution: 'bundler', skipLibCheck: true,
      lib: ['es2022', 'dom', 'dom.iterable'], outDir: 'out', types: [],
    },
    include: ['*.ts', 'v1', 'topics'],
  }));
  run('tsc -p tsconfig.json');
  buildSync({
    absWorkingDir: folder, entryPoints: ['out/scenario.js', 'out/services.js'], bundle: true, format: 'esm', outdir: 'bundled',
  });
  run(queueGuide.match(/^curl .*\/parcels\/values$/m)[0]);
  process.stdout.write(run('node out/worker.js'));
  const { useServices } = await import(join(folder, 'bundled/services.js'));
  await useServices(connect, sql);
  const { scenario } = await import(join(folder, 'bundled/scenario.js'));
  console.log(JSON.stringify(await scenario(rest, registry)));
} catch (error) {
  console.error(`${error.stdout ?? ''}${error.stderr ?? ''}${error.stack}`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
