import { parseArgs } from 'node:util';
import { repository } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { composeChecks } from './compose-checks.ts';
import { containersChecks } from './containers-checks.ts';
import { docker, IMAGE, Project } from './engine.ts';
import { imageChecks } from './image-checks.ts';
import { testcontainersChecks } from './testcontainers-checks.ts';

const { values } = parseArgs({
  options: { only: { type: 'string', default: '' }, image: { type: 'string' }, prepare: { type: 'boolean' } },
});

const checks = { ...imageChecks, ...composeChecks, ...containersChecks, ...(await testcontainersChecks()) };
if (values.prepare === true) process.exit();

await (values.image === undefined ? docker('build', '--tag', IMAGE, repository) : docker('tag', values.image, IMAGE));
const tally = new Tally('docker');
for (const [name, check] of Object.entries(checks).filter(([each]) => each.includes(values.only))) {
  const project = new Project();
  if (!(await tally.check(name, () => check(project)))) await project.printLogs();
  await project.close();
}
tally.close();
process.exit();
